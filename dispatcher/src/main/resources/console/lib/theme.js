import { Cell } from './cell.js';

const THEME_KEY = 'byssus.theme';
const SYSTEM_IS_DARK = matchMedia('(prefers-color-scheme: dark)');

export const THEMES = ['Auto', 'Light', 'Dark'];

/** The chosen theme, and whether it is dark at present. */
export const theme = new Cell({ name: 'Auto', dark: false });

/** @param {string} name one of THEMES */
export function setTheme(name) {
  localStorage.setItem(THEME_KEY, name);
  apply();
}

function apply() {
  const name = THEMES.find((known) => known === localStorage.getItem(THEME_KEY)) ?? 'Auto';
  const dark = name === 'Auto' ? SYSTEM_IS_DARK.matches : name === 'Dark';
  document.documentElement.dataset.theme = dark ? 'dark' : 'light';
  theme.set({ name, dark });
}

SYSTEM_IS_DARK.addEventListener('change', apply);
apply();
