import { createQuerySerializer } from '../gen/client/utils.gen.js';

const serialize = createQuerySerializer();

/** Sends an object or array in match as JSON. The generated code would send match[name]=value, which the server ignores. */
export function querySerializer(query: Record<string, unknown>): string {
  const { match } = query;
  return serialize(typeof match === 'object' && match !== null ? { ...query, match: JSON.stringify(match) } : query);
}
