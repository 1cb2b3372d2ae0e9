// Runs bulk actions. The server answers each step with a form that requests the next one. The tab's session storage
// holds that form, so the action continues on whichever console page the tab shows. If a response is lost, the form is
// sent again, and the server answers with the result of the first.
'use strict';

/**
 * html is the server's last response. sent is true while the next one is awaited.
 * @typedef {{html: string, stopped: boolean, sent: boolean}} Action
 */

/** @type {Map<Element, Action & {timer?: number}>} */
const actions = new Map();

const actionList = () => document.getElementById('bulk');

/** Another server behind the same host, or another user or tenant, must not continue these actions. */
const actionsKey = () => `regent-bulk ${new URL('.', location.href).pathname} ${actionList()?.dataset.owner}`;

/** @param {Element} panel */
const nextStep = (panel) => /** @type {HTMLFormElement | null} */ (panel.querySelector('form[data-delay]'));

function saveActions() {
  const unfinished = [...actions].filter(([panel]) => nextStep(panel));
  sessionStorage.setItem(actionsKey(), JSON.stringify(unfinished.map(([, { html, stopped, sent }]) => ({ html, stopped, sent }))));
}

/**
 * Changes an action, and requests its next step after the delay that the server chose.
 * @param {Element} panel @param {Partial<Action>} change
 */
function updateAction(panel, change) {
  const action = actions.get(panel);
  if (!action) return;
  clearTimeout(Object.assign(action, change).timer);
  saveActions();
  const form = nextStep(panel);
  if (!form) return document.querySelectorAll('.body:not(:has(.editor))').forEach(reload);
  showStopped(panel, action.stopped);
  if (action.stopped || action.sent) return;
  action.timer = window.setTimeout(() => {
    updateAction(panel, { sent: true });
    form.requestSubmit();
  }, Number(form.dataset.delay));
}

/** @param {Element} panel @param {boolean} stopped */
function showStopped(panel, stopped) {
  panel.toggleAttribute('data-stopped', stopped);
  setText('[data-state]', stopped ? 'stopped' : 'in progress', panel);
  setText('[data-stop]', stopped ? 'Continue' : 'Stop', panel);
  panel.querySelector('[data-dismiss]')?.toggleAttribute('hidden', !stopped);
}

/** @param {Action} action */
function addAction(action) {
  const panel = Object.assign(document.createElement('div'), { className: 'bulk panel', innerHTML: action.html });
  actionList()?.append(panel);
  /** @type {Window & {htmx?: {process(root: Element): void}}} */ (window).htmx?.process(panel);
  actions.set(panel, action);
  updateAction(panel, { sent: false });
  return panel;
}

onExchange('htmx:after:swap', ({ sourceElement, text = '' }) => {
  const panel = sourceElement.closest('.bulk');
  const box = dialog();
  if (panel) {
    updateAction(panel, { html: text, sent: false });
  } else if (!sourceElement.matches('.body') && box?.querySelector('[data-progress]')) {
    box.close();
    box.replaceChildren();
    addAction({ html: text, stopped: false, sent: false }).querySelector('h2')?.focus();
  }
});

// Leaving the page also fails a request, so a failure is not saved: the next page tries again.
document.addEventListener('failed', ({ target }) => {
  const panel = target instanceof Element && target.closest('.bulk');
  const action = panel && actions.get(panel);
  if (!action) return;
  Object.assign(action, { stopped: true, sent: false });
  showStopped(panel, true);
});

// A step that is under way completes after Stop, so the counts stay exact.
document.addEventListener('click', ({ target }) => {
  const panel = target instanceof Element && target.closest('.bulk');
  if (!panel) return;
  if (target.matches('[data-stop]')) {
    updateAction(panel, { stopped: !actions.get(panel)?.stopped });
  } else if (target.matches('[data-dismiss]')) {
    actions.delete(panel);
    panel.remove();
    saveActions();
    document.getElementById('main')?.focus();
  }
});

document.addEventListener('DOMContentLoaded', () => {
  if (!actionList()) return;
  for (const action of /** @type {Action[]} */ (JSON.parse(sessionStorage.getItem(actionsKey()) ?? '[]'))) addAction(action);
});
