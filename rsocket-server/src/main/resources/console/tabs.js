// A row of tabs, each of which shows the element that its aria-controls attribute names.

import { $ } from "./text.js";

const STEPS = { ArrowLeft: -1, ArrowRight: 1 };

/** Returns a function that selects the first tab. */
export function startTabs(list, onSelect) {
  const tabs = [...list.children];
  const select = chosen => tabs.forEach(tab => {
    tab.setAttribute("aria-selected", tab === chosen);
    tab.tabIndex = tab === chosen ? 0 : -1;
    $(tab.getAttribute("aria-controls")).hidden = tab !== chosen;
  });
  tabs.forEach((tab, index) => {
    tab.addEventListener("click", () => {
      select(tab);
      onSelect();
    });
    tab.addEventListener("keydown", ({ key }) => {
      const next = STEPS[key] && tabs.at((index + STEPS[key]) % tabs.length);
      next?.focus();
      next?.click();
    });
  });
  select(tabs[0]);
  return () => select(tabs[0]);
}
