import type { IncomingMessage, ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { RegentError } from '../core/errors.js';

/** Sends a request to the embedded server, and resolves when the headers of the response have arrived. */
export type Send = (request: Request) => Promise<IncomingMessage>;

/** The headers that concern only one connection. */
const HOP_BY_HOP = /^(:.*|connection|keep-alive|proxy-.*|te|trailer|transfer-encoding|upgrade|expect)$/;

/**
 * Another name for the overview, whose own path ends with a slash. Frameworks such as Next.js redirect to the path
 * without that slash, from which the server would redirect back.
 */
const OVERVIEW = '/console/index';

/** Returns a handler that passes the requests below a prefix to the embedded server. */
export function consoleRoute(send: Send, prefix: string): (request: Request) => Promise<Response> {
  const base = toBase(prefix);
  return async (request) => {
    const { pathname, search, host } = new URL(request.url);
    if (!`${pathname}/`.startsWith(`${base}/`)) return outside(prefix);
    const path = pathname.slice(base.length);
    // The redirects are relative, because a proxy may have removed a further prefix.
    if (path === '') return redirect(`.${base.slice(base.lastIndexOf('/'))}${OVERVIEW}`);
    if (path === '/' || path === '/console') return redirect(`.${OVERVIEW}${search}`);

    const headers = new Headers([...request.headers].filter(([name]) => !HOP_BY_HOP.test(name) && name !== 'accept-encoding'));
    // The server refuses a form whose Origin is another host than the one that the browser has used.
    headers.set('host', headers.get('x-forwarded-host')?.split(',')[0] ?? headers.get('host') ?? host);
    const { method, body, signal } = request;
    const init = { method, headers, body, signal, duplex: 'half' };
    try {
      return toResponse(await send(new Request(`http://localhost${path === OVERVIEW ? '/console/' : path}${search}`, init)));
    } catch (error) {
      return text(error instanceof RegentError ? 503 : 502, (error as Error).message);
    }
  };
}

/** Is consoleRoute for node:http and Express. */
export function consoleListener(send: Send, prefix: string): (request: IncomingMessage, response: ServerResponse) => void {
  const base = toBase(prefix);
  const route = consoleRoute(send, prefix);
  async function answer(request: IncomingMessage & { originalUrl?: string }, signal: AbortSignal): Promise<Response> {
    const { method } = request;
    const target = request.originalUrl ?? request.url ?? ''; // Express removes the prefix from url
    // A Request resolves "..", but the application's authentication has seen the path as it was sent.
    if (!target.startsWith(`${base}/`) && target.split('?')[0] !== base) return outside(prefix);
    const hasBody = method !== 'GET' && method !== 'HEAD';
    if (hasBody && request.readableDidRead) return text(500, "the request's body has already been read: mount the console before any body parser");
    const headers = Object.entries(request.headers).filter(([name]) => !HOP_BY_HOP.test(name)).map(([name, value]): [string, string] => [name, String(value)]);
    const init = { method, headers, signal, body: hasBody ? (Readable.toWeb(request) as ReadableStream) : null, duplex: 'half' };
    return route(new Request(`http://localhost${target}`, init));
  }
  return (request, response) => {
    const closed = new AbortController();
    response.on('close', () => response.writableFinished || closed.abort());
    answer(request, closed.signal)
      .catch((error: Error) => text(400, error.message)) // fetch has no such method or URL
      .then(({ status, headers, body }) => {
        for (const [name, value] of headers) response[name === 'set-cookie' ? 'appendHeader' : 'setHeader'](name, value);
        response.statusCode = status;
        return pipeline((body as AsyncIterable<Uint8Array> | null) ?? [], response);
      })
      .catch(() => response.destroy()); // a broken download must not look complete
  };
}

/** Returns a prefix as it appears in a URL, without a final slash. */
function toBase(prefix: string): string {
  if (typeof prefix !== 'string' || !prefix.startsWith('/')) throw new TypeError('prefix must be a path that begins with a slash');
  return new URL(`http://localhost${prefix}`).pathname.replace(/\/+$/, '');
}

function toResponse(response: IncomingMessage): Response {
  const { statusCode: status = 502, headersDistinct } = response;
  const headers = new Headers();
  for (const [name, values = []] of Object.entries(headersDistinct)) {
    if (!HOP_BY_HOP.test(name)) for (const value of values) headers.append(name, value);
  }
  if (status !== 204 && status !== 304) return new Response(Readable.toWeb(response) as ReadableStream, { status, headers });
  response.resume();
  return new Response(null, { status, headers });
}

function outside(prefix: string): Response {
  return text(404, `the path is not below the console's prefix, ${prefix}`);
}

function redirect(location: string): Response {
  return new Response(null, { status: 307, headers: { location } });
}

function text(status: number, message: string): Response {
  return new Response(`regent: ${message}\n`, { status, headers: { 'x-content-type-options': 'nosniff' } });
}
