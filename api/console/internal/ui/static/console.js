// Refresh, dialogs, error display and shortcuts. htmx sends the requests; the server renders all HTML.
'use strict';

/**
 * The part of htmx's request context that this script reads.
 * @typedef {{sourceElement: HTMLElement, request: {headers: Record<string, string>}, response?: {status: number, headers: Headers}, text?: string}} Exchange
 */

const refreshMs = 5000;
const followMs = 1000;
const resultMs = 10000;
const root = document.documentElement;
let resultTimer = 0;

// Runs before the first paint, so the other theme never flashes.
root.dataset.theme = localStorage.getItem('regent-theme') ?? '';

const dialog = () => document.querySelector('dialog');
const paused = () => sessionStorage.getItem('regent-paused') === 'true';

/** @param {string} selector @param {string} text @param {ParentNode} parent */
function setText(selector, text, parent = document) {
  parent.querySelector(selector)?.replaceChildren(...(text ? [text] : []));
}

/** Shows the result of an action, which screen readers announce. @param {string} text */
function announce(text) {
  setText('#result', text);
  clearTimeout(resultTimer);
  resultTimer = window.setTimeout(() => setText('#result', ''), resultMs);
}

/** @param {Element} panel */
function reload(panel) {
  panel.dispatchEvent(new Event('refresh'));
}

const mayRefresh = () => !paused() && !document.hidden && !dialog()?.open;

/** Reloads panels, except where text or rows are selected, or a log is scrolled back. @param {string} selector */
function reloadUnused(selector) {
  const selection = getSelection();
  for (const panel of document.querySelectorAll(selector)) {
    const selected = selection?.type === 'Range' && selection.containsNode(panel, true);
    if (!selected && !panel.querySelector('input:checked') && !panel.querySelector('.log')?.scrollTop) reload(panel);
  }
}

/** Reloads the live panels, those that an outage interrupted, and those that another reveals. */
function refresh() {
  if (!mayRefresh()) return;
  reloadUnused('.body[data-live], .body:has([data-live]), [data-unavailable] > .body');
  for (const marker of document.querySelectorAll('[data-reveal]')) {
    document.querySelectorAll(`#${marker.getAttribute('data-reveal')} > .body:has([data-absent])`).forEach(reload);
  }
}

/** @param {boolean} value */
function setPaused(value) {
  sessionStorage.setItem('regent-paused', String(value));
  root.toggleAttribute('data-paused', value);
  setText('#pause', value ? 'Resume refresh' : 'Pause refresh');
}

function switchTheme() {
  const dark = root.dataset.theme ? root.dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  root.dataset.theme = dark ? 'light' : 'dark';
  localStorage.setItem('regent-theme', root.dataset.theme);
}

/** Copies a command, or selects it where there is no clipboard (plain HTTP). @param {HTMLElement} button */
async function copy(button) {
  const command = button.previousElementSibling;
  if (!command) return;
  try {
    await navigator.clipboard.writeText(command.textContent ?? '');
    button.textContent = 'Copied';
  } catch {
    getSelection()?.selectAllChildren(command);
  }
}

/**
 * Shows an error beside the content that it concerns, or clears it if text is empty.
 * @param {HTMLElement} source @param {string} text @param {boolean} unavailable
 */
function showError(source, text, unavailable) {
  if (source.matches('.body') && source.parentElement) {
    source.parentElement.toggleAttribute('data-unavailable', unavailable);
    setText('[data-error]', text, source.parentElement);
  } else if (source.closest('dialog[open], .bulk')) {
    setText('[data-error]', text, source);
    if (text) source.querySelector('[data-error] + .buttons')?.scrollIntoView({ block: 'nearest' });
    if (text) source.dispatchEvent(new Event('failed', { bubbles: true }));
  } else if (text) {
    announce(text);
  }
}

/** @param {string} name @param {(exchange: Exchange, event: Event) => void} handle */
function onExchange(name, handle) {
  document.addEventListener(name, (event) => {
    const { ctx } = /** @type {CustomEvent<{ctx?: Exchange}>} */ (event).detail;
    if (ctx) handle(ctx, event);
  });
}

// The owner begins with the page's tenant, unless that is the default one. After a login to another, the server reloads the page.
onExchange('htmx:config:request', ({ request }) => {
  const tenant = document.getElementById('bulk')?.dataset.owner?.split(' ')[0];
  if (tenant !== undefined) request.headers['Regent-Page-Tenant'] = tenant === '' ? 'default' : tenant;
});

onExchange('htmx:after:request', ({ sourceElement, response, text }, event) => {
  if (!sourceElement.isConnected) return event.preventDefault(); // another dialog has replaced it
  if (!response || response.status < 400) return showError(sourceElement, '', false);
  event.preventDefault(); // htmx would replace the content with the error
  if (response.status === 401) return location.reload(); // redirects to the login page and back
  if (response.headers.has('HX-Refresh')) return location.reload(); // the subject of the page is gone
  const plain = response.headers.get('Content-Type')?.startsWith('text/plain');
  showError(sourceElement, (plain && text) || `The request failed with status ${response.status}.`, response.status > 501);
});

onExchange('htmx:error', ({ sourceElement }) => showError(sourceElement, 'The server did not respond.', true));

onExchange('htmx:after:swap', ({ sourceElement }) => {
  const box = dialog();
  // bulk.js handles the progress of bulk actions.
  if (!box || sourceElement.matches('.body, .bulk, .bulk > form') || box.querySelector('[data-progress]')) return;
  if (!box.open) box.showModal();
  const first = box.querySelector('input[required][value=""], select, textarea') ?? box.querySelector('h2');
  if (first instanceof HTMLElement) first.focus();
});

/** Keeps the checkbox in a table's header and those in its rows in agreement. @param {HTMLInputElement} changed */
function select(changed) {
  const table = changed.closest('table');
  const [all, ...rows] = /** @type {HTMLInputElement[]} */ ([...(table?.querySelectorAll('[type="checkbox"]') ?? [])]);
  if (changed === all) rows.forEach((box) => (box.checked = all.checked));
  all.checked = rows.every((box) => box.checked);
  all.indeterminate = !all.checked && rows.some((box) => box.checked);
}

document.addEventListener('change', ({ target }) => {
  if (target instanceof HTMLInputElement && target.matches('table:has([data-select-all]) [type="checkbox"]')) select(target);
});

/** @type {Record<string, (button: HTMLElement) => unknown>} */
const buttons = {
  '#pause': () => {
    setPaused(!paused());
    refresh();
  },
  '#theme': switchTheme,
  '.toggle': (button) => button.setAttribute('aria-expanded', String(button.getAttribute('aria-expanded') !== 'true')),
  '[aria-disabled]': (button) => announce(button.title),
  '[data-close]': () => dialog()?.close(),
  '[data-copy]': copy,
  '[data-retry]': () => document.querySelectorAll('.failure:has([data-error]:not(:empty)) + .body').forEach(reload),
};

document.addEventListener('click', ({ target }) => {
  for (const [selector, handle] of Object.entries(buttons)) {
    if (target instanceof HTMLElement && target.matches(selector)) handle(target);
  }
});

document.addEventListener('keydown', (event) => {
  if (event.key !== '/' || event.ctrlKey || event.metaKey || event.altKey) return;
  if (event.target instanceof Element && event.target.closest('input, textarea, select, dialog')) return;
  event.preventDefault();
  document.getElementById('menu')?.setAttribute('aria-expanded', 'true'); // on a narrow screen, the search is a part of the menu
  document.getElementById('search')?.focus();
});

document.addEventListener('DOMContentLoaded', () => {
  setPaused(paused());
  announce(document.getElementById('result')?.dataset.result ?? '');
  document.addEventListener('visibilitychange', refresh);
  setInterval(refresh, refreshMs);
  setInterval(() => mayRefresh() && reloadUnused('.body:has([data-following])'), followMs);
});
