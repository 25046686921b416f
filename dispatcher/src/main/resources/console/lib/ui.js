// The building blocks of pages.
import { ago, dateTime } from './format.js';
import { Icon } from './icon.js';
import { html, useEffect, useState } from './preact.js';

/**
 * @typedef {import('preact').ComponentChildren} Children
 * @typedef {'ok' | 'warn' | 'bad' | 'info' | 'neutral'} Tone
 */

/**
 * The frame of every page. `crumbs` are the links to its parents, each as text and address.
 * @param {{title: string, crumbs?: [string, string][], badge?: Children, subtitle?: Children, actions?: Children,
 *     children: Children}} props
 */
export function Page({ title, crumbs = [], badge, subtitle, actions, children }) {
  useEffect(() => {
    document.title = `${title} · Byssus`;
  }, [title]);
  return html`<header class="page-header">
      <div class="page-title">
        ${crumbs.length > 0 && html`<nav aria-label="Breadcrumbs">${crumbs.map(([text, to]) => html`<a href=${to}>${text}</a>`)}</nav>`}
        <h1>${title}</h1>
        ${badge}
      </div>
      ${actions && html`<div class="row">${actions}</div>`}
      ${subtitle && html`<p class="page-subtitle">${subtitle}</p>`}
    </header>
    <div class="stack">${children}</div>`;
}

/**
 * A titled section. With `flush`, the content has no padding, which suits a table.
 * @param {{title?: Children, note?: Children, actions?: Children, flush?: boolean, children: Children}} props
 */
export function Card({ title, note, actions, flush, children }) {
  return html`<section class="card">
    ${(title || actions) && html`<header><h2>${title}</h2><span class="muted">${note}</span><div class="row">${actions}</div></header>`}
    <div class=${flush ? '' : 'card-body'}>${children}</div>
  </section>`;
}

/**
 * Links to the views of a page.
 * @param {{tabs: {id: string, title: Children, href: string}[], current: string}} props
 */
export function Tabs({ tabs, current }) {
  return html`<nav class="tabs" aria-label="Views">
    ${tabs.map(({ id, title, href }) => html`<a href=${href} aria-current=${id === current ? 'page' : undefined}>${title}</a>`)}
  </nav>`;
}

/** @param {{tone?: Tone, title?: string, children: Children}} props */
export function Badge({ tone = 'neutral', title, children }) {
  return html`<span class="badge ${tone}" title=${title}>${children}</span>`;
}

/**
 * A message with an icon.
 * @param {{tone?: Exclude<Tone, 'neutral'>, title?: Children, children?: Children}} props
 */
export function Notice({ tone = 'info', title, children }) {
  return html`<div class="notice ${tone}" role=${tone === 'bad' ? 'alert' : 'status'}>
    <${Icon} name=${tone} />
    <div>${title && html`<strong>${title}</strong>`}${children && html`<div>${children}</div>`}</div>
  </div>`;
}

/**
 * A headline figure. Place several in an element of the class `stats`.
 * @param {{label: string, value: Children, note?: Children, tone?: Tone}} props
 */
export function Stat({ label, value, note, tone }) {
  return html`<div class="stat">
    <div class="stat-label">${label}</div>
    <div class="stat-value ${tone ? `text-${tone}` : ''}">${value}</div>
    ${note && html`<div class="stat-note">${note}</div>`}
  </div>`;
}

/**
 * Names with their values. Entries whose value is undefined, false or empty are omitted.
 * @param {{facts: [string, Children][]}} props
 */
export function Facts({ facts }) {
  const shown = facts.filter(([, value]) => value || value === 0);
  return html`<dl class="facts">${shown.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
}

/**
 * A bar that shows a fraction from 0 to 1.
 * @param {{fraction: number, label: string, tone?: Tone}} props
 */
export function Meter({ fraction, label, tone = 'info' }) {
  const percent = Math.min(100, Math.max(0, fraction * 100));
  return html`<span class="meter ${tone}" role="meter" aria-label=${label} aria-valuenow=${Math.round(percent)}>
    <span style=${{ width: `${percent}%` }} />
  </span>`;
}

/**
 * A relative time, with the exact time as its tooltip. Zero, which the API uses for "none", is a dash.
 * @param {{ms: string | number}} props
 */
export function Time({ ms }) {
  return Number(ms) ? html`<time title=${dateTime(ms)}>${ago(ms)}</time>` : html`<span class="muted">–</span>`;
}

/**
 * A choice among a few options.
 * @param {{label: string, options: string[], value: string, onChange: (option: string) => void}} props
 */
export function Segmented({ label, options, value, onChange }) {
  return html`<div class="segmented" role="group" aria-label=${label}>
    ${options.map((option) => html`<button type="button" aria-pressed=${`${option === value}`} onClick=${() => onChange(option)}>${option}</button>`)}
  </div>`;
}

/**
 * Copies a text. Browsers offer the clipboard only over HTTPS and on loopback; elsewhere there is no button.
 * @param {{text: () => string}} props
 */
export function CopyButton({ text }) {
  const [outcome, setOutcome] = useState('');
  if (!navigator.clipboard) return null;
  const copy = () =>
    navigator.clipboard.writeText(text()).then(
      () => setOutcome('Copied'),
      () => setOutcome('The browser denied access to the clipboard'),
    );
  const title = outcome || 'Copy';
  return html`<button type="button" class="quiet copy" title=${title} aria-label=${title} onClick=${copy} onBlur=${() => setOutcome('')}>
    <${Icon} name=${outcome === 'Copied' ? 'check' : outcome ? 'warn' : 'copy'} />
  </button>`;
}

/**
 * A shell command that can be copied.
 * @param {{text: string}} props
 */
export function Command({ text }) {
  return html`<div class="command"><code>${text}</code><${CopyButton} text=${() => text} /></div>`;
}

/**
 * A message from the cluster, with its quoted commands as code.
 * @param {{text: string}} props
 */
export function Advice({ text }) {
  const parts = text.split(/'(byssus [^']*)'/);
  return html`<span class="advice">${parts.map((part, i) => (i % 2 ? html`<code>${part}</code>` : part))}</span>`;
}
