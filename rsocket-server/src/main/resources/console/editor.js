// The editor for values. It is Ace (https://ace.c9.io), whose files the build copies to console/ace.

/* global ace */

import { onPurge } from "./purged.js";
import { $ } from "./text.js";

const LINES_MAX = 30;
const SNIFFED_CHARACTERS = 1000;

/** The languages that are highlighted, with the extensions and the beginnings by which they are recognized. */
const LANGUAGES = [
  { mode: "json", name: /\.json$/i, start: /^\s*(\{|\[\s*([-\d"{[\]]|$))/ },
  { mode: "xml", name: /\.xml$/i, start: /^\s*</ },
  { mode: "yaml", name: /\.ya?ml$/i, start: /^(#.*\n|\n)*(---|[\w.-]+:)\s/ },
  { mode: "properties", name: /\.properties$/i, start: /^(#.*\n|\n)*[\w.-]+ *=/ },
];

// The Content-Security-Policy allows neither inline styles nor workers from blobs.
ace.config.set("useStrictCSP", true);
ace.config.set("loadWorkerFromBlob", false);
ace.config.set("basePath", "console/ace");

export class Editor {
  #ace;
  #path = "";

  /** Turns the element with this id into an editor that grows with its text. */
  constructor(id, label, minLines) {
    this.#ace = ace.edit($(id), {
      theme: { cssClass: "editor" }, // console.css has the colours
      minLines,
      maxLines: LINES_MAX,
      newLineMode: "unix",
      tabSize: 2,
      wrap: true,
      showPrintMargin: false,
      highlightActiveLine: false,
      textInputAriaLabel: label,
      enableKeyboardAccessibility: true, // Escape leaves the editor, in which Tab indents
    });
    // These need extensions that the peer does not serve.
    this.#ace.commands.removeCommands(["showSettingsMenu", "openCommandPalette", "modeSelect", "gotoline"]);
    this.#ace.on("input", () => this.#selectLanguage());
    onPurge(() => {
      this.#ace.session.getUndoManager().reset();
      // A hidden editor keeps the lines that it drew last, and draws again only when it is shown.
      $(id).querySelectorAll(".ace_line").forEach(line => line.replaceChildren());
      this.#ace.renderer.updateFull();
    });
  }

  /** The text, in which every line ends with \n. */
  get text() {
    return this.#ace.getValue();
  }

  onChange(listener) {
    this.#ace.on("change", listener);
  }

  /** Shows a znode's text. The cursor and the undo history are kept only if the path and the text stay the same. */
  show(path, text, { readOnly = false, wrap = true } = {}) {
    if (path !== this.#path || text !== this.text) {
      const scrollTop = path === this.#path ? this.#ace.session.getScrollTop() : 0;
      this.#path = path;
      this.#ace.session.setValue(text);
      this.#ace.session.setScrollTop(scrollTop);
    }
    this.#ace.setOptions({ readOnly, wrap });
    this.#selectLanguage();
  }

  #selectLanguage() {
    const start = this.text.slice(0, SNIFFED_CHARACTERS);
    const language = LANGUAGES.find(each => each.name.test(this.#path)) ?? LANGUAGES.find(each => each.start.test(start));
    // A worker marks syntax errors. The peer serves only the one for JSON, which must not judge a value that was cut.
    // The page preloads the JSON mode; otherwise Ace would start the previous mode's worker meanwhile.
    const useWorker = language?.mode === "json" && !this.#ace.getReadOnly();
    const mode = `ace/mode/${language?.mode ?? "text"}`;
    if (mode !== this.#ace.getOption("mode") || useWorker !== this.#ace.getOption("useWorker")) {
      this.#ace.setOptions({ useWorker: false, mode });
      this.#ace.setOptions({ useWorker });
    }
  }
}
