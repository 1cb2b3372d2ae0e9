// Sends the generated client's requests to the dispatcher beneath Node's fetch. The Request, Response and streams of fetch
// cost more than everything else in a small request. The dispatcher still has the application's certificates, and reports
// to its instrumentation.
import { createClient, type Client, type Config } from '../gen/client/index.js';
import { recognize, type Result } from './recognize.js';

/** The global dispatcher, by the version of its interface. If there is a second, the first is a wrapper of it. */
const DISPATCHERS = [1, 2].map((version) => Symbol.for(`undici.globalDispatcher.${version}`));
/** Every request has its own limit. That of the application's dispatcher could end a pop that is waiting for messages. */
const NO_TIMEOUTS = { headersTimeout: 0, bodyTimeout: 0 };
/** What is needed of the first version. */
interface Dispatcher {
  dispatch(request: { origin: string; path: string; method: string; headers: Record<string, string>; body?: string } & typeof NO_TIMEOUTS, handler: {
    onConnect(abort: (reason: unknown) => void): void;
    onHeaders(status: number, headers: unknown[], resume: unknown, statusText: string): boolean;
    onData(chunk: Buffer): boolean;
    onComplete(): void;
    onError(error: Error): void;
  }): unknown;
}

type Method = 'get' | 'post' | 'put' | 'delete';
type Options = Parameters<Client['get']>[0];
/** What this library reads of a response. */
type Head = Pick<Response, 'ok' | 'status' | 'statusText'> & { headers: Pick<Headers, 'get' | 'has'> };

/** The settings of the generated client that send applies. Any other, or another parseAs, is left to that client. */
const SETTINGS = new Set(['baseUrl', 'headers', 'querySerializer', 'bodySerializer', 'parseAs']);
/** Those of fetch. Web application firewalls commonly refuse a request without them. */
const DEFAULT_HEADERS = { accept: '*/*', 'user-agent': 'node' };
/** After these, the request is sent again. 303 is not among them, because it says that the request has been processed. */
const REDIRECTS = [301, 302, 307, 308];

/** Undefined in another runtime, or if a mock or a framework has already replaced it. */
const nodeFetch = String(globalThis.fetch).includes('internal/deps/undici') ? globalThis.fetch : undefined;

/** Returns a client for the generated functions. They pass all their options on to Request, in which Deno has its own member client. */
export function newClient(config: Config): Client {
  const client = createClient(config);
  for (const method of ['get', 'post', 'put', 'delete'] as const) {
    const request = client[method];
    client[method] = ((options: Options) => request({ ...options, client: undefined } as Options)) as Client[Method];
  }
  return client;
}

/**
 * Returns a client that accepts only Regent's responses. Its requests bypass fetch whenever that is allowed and no code of
 * the application would see them there.
 */
export function dispatching(client: Client, isAllowed: () => boolean): Client {
  const route = (method: Method) => async (options: Options) => {
    const dispatcher = plainDispatcher();
    const result = await (dispatcher && isAllowed() && isPlain(client) ? send(dispatcher, client, method, options) : sendWithFetch(client, method, options));
    return recognize(`${method.toUpperCase()} ${options.url}`, result as Result, options.parseAs === 'text');
  };
  return { ...client, get: route('get'), post: route('post'), put: route('put'), delete: route('delete') } as Client;
}

function sendWithFetch(client: Client, method: Method, options: Options): Promise<unknown> {
  return client[method]('dispatcher' in client.getConfig() ? options : Object.assign({ dispatcher: patientDispatcher }, options));
}

/** Passes the requests of Node's fetch to the dispatcher that it would use, without that one's timeouts. */
const patientDispatcher = {
  get isMockActive() {
    return fetchDispatcher().isMockActive;
  },
  dispatch: (request: object, handler: object) => fetchDispatcher().dispatch({ ...request, ...NO_TIMEOUTS }, handler),
};

function fetchDispatcher() {
  return Reflect.get(globalThis, DISPATCHERS.findLast((key) => key in globalThis)!) as { isMockActive?: boolean; dispatch(request: object, handler: object): unknown };
}

/** Reports whether the client has an interceptor. */
export function isIntercepted({ interceptors: { request, response, error } }: Client): boolean {
  return [request, response, error].some(({ fns }) => fns.some(Boolean));
}

/** Returns the global dispatcher, unless it is a proxy or a mock. Those can treat the older interface differently. */
function plainDispatcher(): Dispatcher | undefined {
  const [first, second] = DISPATCHERS.map((key) => Reflect.get(globalThis, key) as Dispatcher | undefined);
  const isUsable = first?.constructor.name === 'Dispatcher1Wrapper' ? isAgent(second) : isAgent(first) && isAgent(second ?? first);
  return isUsable ? first : undefined;
}

function isAgent(dispatcher: object | undefined): boolean {
  return dispatcher?.constructor.name === 'Agent';
}

function isPlain(client: Client): boolean {
  const config = client.getConfig();
  const hasOnlySettings = Object.entries(config).every(([name, value]) => value === undefined || SETTINGS.has(name));
  return globalThis.fetch === nodeFetch && hasOnlySettings && config.parseAs === 'auto' && !isIntercepted(client);
}

/** Returns what the generated client's request would. Like that, it reports an error in its result and never rejects. */
async function send(dispatcher: Dispatcher, client: Client, method: Method, options: Options): Promise<unknown> {
  let response: Head | undefined;
  try {
    const config = client.getConfig();
    const body = options.body === undefined ? undefined : ((options.bodySerializer ?? config.bodySerializer)!(options.body) as string);
    const headers: Record<string, string> = { ...DEFAULT_HEADERS, ...Object.fromEntries(config.headers as Iterable<[string, string]>) };
    for (const [name, value] of Object.entries(options.headers ?? {})) headers[name.toLowerCase()] = String(value);
    if (body === undefined) delete headers['content-type'];
    headers['accept-encoding'] = 'identity'; // only fetch decompresses
    const { origin, pathname, search } = new URL(client.buildUrl(options));
    const request = { origin, path: pathname + search, method: method.toUpperCase(), headers, body, ...NO_TIMEOUTS };
    let text: string;
    [response, text] = await exchange(dispatcher, request, options.signal ?? undefined);
    if (REDIRECTS.includes(response.status)) return await sendWithFetch(client, method, options); // fetch knows how to follow it
    if (!response.ok) return { response, error: parseError(text) };
    const isJSON = options.parseAs !== 'text' && response.headers.get('Content-Type')?.includes('json');
    return { response, data: response.status === 204 && options.parseAs !== 'text' ? {} : isJSON && text ? (JSON.parse(text) as unknown) : text };
  } catch (error) {
    return { response, error };
  }
}

function parseError(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Resolves when the whole response has arrived. It fails as fetch does. */
function exchange(dispatcher: Dispatcher, request: Parameters<Dispatcher['dispatch']>[0], signal?: AbortSignal): Promise<[Head, string]> {
  signal?.throwIfAborted();
  let abort: ((reason: unknown) => void) | undefined;
  let interrupt!: () => void;
  return new Promise<[Head, string]>((resolve, reject) => {
    const chunks: Buffer[] = [];
    let head: Head;
    interrupt = () => {
      reject(signal!.reason as Error);
      abort?.(signal!.reason);
    };
    signal?.addEventListener('abort', interrupt);
    dispatcher.dispatch(request, {
      onConnect(abortRequest) {
        abort = abortRequest;
        if (signal?.aborted) interrupt(); // while it was waiting for a connection
      },
      onHeaders(status, headers, _resume, statusText) {
        head = toHead(status, statusText, headers);
        return true;
      },
      onData: (chunk) => chunks.push(chunk) > 0,
      onComplete: () => resolve([head, Buffer.concat(chunks).toString()]),
      onError: (cause) => reject(new TypeError('fetch failed', { cause })),
    });
  }).finally(() => signal?.removeEventListener('abort', interrupt));
}

/** headers has names and values in turn. */
function toHead(status: number, statusText: string, headers: unknown[]): Head {
  const values = new Map<string, string>();
  for (let i = 0; i < headers.length; i += 2) values.set(String(headers[i]).toLowerCase(), String(headers[i + 1]));
  const get = (name: string) => values.get(name.toLowerCase()) ?? null;
  return { ok: status >= 200 && status < 300, status, statusText, headers: { get, has: (name) => get(name) !== null } };
}
