import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  {
    languageOptions: { globals: globals.browser },
    rules: {
      eqeqeq: ["error", "smart"],
      "no-var": "error",
      "prefer-const": "error",
      // As in the Java code, the name of a caught error says why it is expected.
      "no-unused-vars": ["error", { caughtErrors: "none" }],
    },
  },
];
