import type { Client } from '../gen/client/index.js';
import { getLivez } from '../gen/sdk.gen.js';
import { RegentError, UNSUPPORTED } from './errors.js';

const VERSION = '0.10.0';
/** Release N has the version 0.N.0. */
const RELEASE = Number(VERSION.split('.')[1]);

/**
 * Keeps a client from using a server of a lower release, which could ignore a part of a request. It asks before each
 * attempt until a response has passed. A refusal is not remembered, because an upgrade ends it.
 */
export class ReleaseCheck {
  passed = false;
  /** The request that concurrent callers share. It ends with the signal of the caller that has sent it. */
  private running?: Promise<'ended' | 'interrupted'>;

  /** Throws if the server is too old, or as soon as the signal is aborted. It returns if the server does not respond. */
  async require(client: Client, signal: AbortSignal): Promise<void> {
    while (!this.passed) {
      signal.throwIfAborted();
      this.running ??= unlessAborted(this.ask(client, signal), signal).finally(() => (this.running = undefined));
      if ((await unlessAborted(this.running, signal)) === 'ended') return;
    }
  }

  /** Takes the response to any request. Without the header, it is that of a mock or a proxy, and only a failure proves nothing. */
  note(response: Response | undefined): void {
    if (this.passed || !response) return;
    const release = releaseOf(response);
    this.passed = Number.isNaN(release) ? response.status < 500 : release >= RELEASE;
  }

  private async ask(client: Client, signal: AbortSignal): Promise<'ended'> {
    // The body stays unread, because a mock may return the same response for the next request.
    const { response, error } = await getLivez({ client, signal, parseAs: 'stream', responseStyle: 'fields', throwOnError: false });
    // An embedded server has failed to start. The attempt itself would only start it a second time.
    if (!response && error instanceof RegentError) throw error;
    if (response && releaseOf(response) < RELEASE) {
      const text = `the server is Regent 0.${releaseOf(response)}.0, but this client needs 0.${RELEASE}.0 or later; upgrade the server first`;
      throw new RegentError(text, 501, UNSUPPORTED, false, 0);
    }
    this.note(response);
    return 'ended';
  }
}

/** Returns NaN if the response names no release. */
function releaseOf(response: Response): number {
  return Number.parseInt(response.headers.get('Regent-Release') ?? '', 10);
}

/** Waits for work, but not beyond the abort of a signal that is still active. */
function unlessAborted<R>(work: Promise<R>, signal: AbortSignal): Promise<R | 'interrupted'> {
  return new Promise((resolve, reject) => {
    const interrupt = () => resolve('interrupted');
    signal.addEventListener('abort', interrupt);
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', interrupt));
  });
}
