// Runs bulk actions. The server answers each step with a form that requests the next one. The tab's session storage
// holds that form, so the action continues on whichever console page the tab shows.
'use strict';

/**
 * html is the server's last response. sent is true while the next one is awaited.
 * @typedef {{html: string, stopped: boolean, sent: boolean}} Job
 */

/** Lets the server finish or abandon the step that the previous page had requested. */
const resumeMs = 1000;

/** @type {Map<Element, Job & {timer?: number}>} */
const jobs = new Map();

const jobList = () => document.getElementById('jobs');

/** Another server behind the same host, or another user or tenant, must not continue these actions. */
const jobsKey = () => `regent-jobs ${new URL('.', location.href).pathname} ${jobList()?.dataset.owner}`;

/** @param {Element} panel */
const nextStep = (panel) => /** @type {HTMLFormElement | null} */ (panel.querySelector('form[data-delay]'));

function saveJobs() {
  const unfinished = [...jobs].filter(([panel]) => nextStep(panel));
  sessionStorage.setItem(jobsKey(), JSON.stringify(unfinished.map(([, { html, stopped, sent }]) => ({ html, stopped, sent }))));
}

/**
 * Changes a job, and requests its next step after the delay that the server chose.
 * @param {Element} panel @param {Partial<Job>} change
 */
function updateJob(panel, change, minDelay = 0) {
  const job = jobs.get(panel);
  if (!job) return;
  clearTimeout(Object.assign(job, change).timer);
  saveJobs();
  const form = nextStep(panel);
  if (!form) return document.querySelectorAll('.body:not(:has(.editor))').forEach(reload);
  showStopped(panel, job.stopped);
  if (job.stopped || job.sent) return;
  job.timer = window.setTimeout(() => {
    updateJob(panel, { sent: true });
    form.requestSubmit();
  }, Math.max(Number(form.dataset.delay), minDelay));
}

/** @param {Element} panel @param {boolean} stopped */
function showStopped(panel, stopped) {
  panel.toggleAttribute('data-stopped', stopped);
  setText('[data-stop]', stopped ? 'Continue' : 'Stop', panel);
  panel.querySelector('[data-dismiss]')?.toggleAttribute('hidden', !stopped);
}

/** @param {Job} job */
function addJob(job, minDelay = 0) {
  const panel = Object.assign(document.createElement('div'), { className: 'job panel', innerHTML: job.html });
  jobList()?.append(panel);
  /** @type {Window & {htmx?: {process(root: Element): void}}} */ (window).htmx?.process(panel);
  if (job.sent) { // the response was lost, and with it the counts of that step
    nextStep(panel)?.append(Object.assign(document.createElement('input'), { type: 'hidden', name: 'interrupted', value: 'true' }));
  }
  jobs.set(panel, job);
  updateJob(panel, { sent: false }, minDelay);
  return panel;
}

onExchange('htmx:after:swap', ({ sourceElement, text = '' }) => {
  const panel = sourceElement.closest('.job');
  const box = dialog();
  if (panel) {
    updateJob(panel, { html: text, sent: false });
  } else if (!sourceElement.matches('.body') && box?.querySelector('[data-progress]')) {
    box.close();
    box.replaceChildren();
    addJob({ html: text, stopped: false, sent: false }).querySelector('h2')?.focus();
  }
});

// Leaving the page also fails a request, so a failure is not saved: the next page tries again.
document.addEventListener('failed', ({ target }) => {
  const panel = target instanceof Element && target.closest('.job');
  const job = panel && jobs.get(panel);
  if (!job) return;
  Object.assign(job, { stopped: true, sent: false });
  showStopped(panel, true);
});

// A step that is under way completes after Stop, so the counts stay exact.
document.addEventListener('click', ({ target }) => {
  const panel = target instanceof Element && target.closest('.job');
  if (!panel) return;
  if (target.matches('[data-stop]')) {
    updateJob(panel, { stopped: !jobs.get(panel)?.stopped });
  } else if (target.matches('[data-dismiss]')) {
    jobs.delete(panel);
    panel.remove();
    saveJobs();
    document.getElementById('main')?.focus();
  }
});

document.addEventListener('DOMContentLoaded', () => {
  if (!jobList()) return;
  for (const job of /** @type {Job[]} */ (JSON.parse(sessionStorage.getItem(jobsKey()) ?? '[]'))) addJob(job, resumeMs);
});
