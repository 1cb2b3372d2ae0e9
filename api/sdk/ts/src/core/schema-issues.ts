/** A problem that a Standard Schema has found in a value. */
export interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** The members in which zod, Valibot and ArkType name the rule that a value has broken. */
type Rule = Partial<Record<'code' | 'type' | 'expected', unknown>>;

/** Ends the search of a schema whose getters create new objects. */
const MAX_SCHEMA_PARTS = 20_000;

const namesBySchema = new WeakMap<object, Set<unknown>>();

/** Names only fields and rules. The library's own messages can quote the value, and errors are logged as plain text, also for an encrypted queue. */
export function describeWithoutData(issues: readonly Issue[], schema: object): string {
  const names = namesBySchema.get(schema) ?? declaredNames(schema);
  namesBySchema.set(schema, names);
  return Array.from(issues, (issue) => {
    const { code, type, expected } = issue as Issue & Rule;
    const rule = code ?? type;
    const problem = typeof expected === 'string' ? `expected ${expected}` : 'not valid';
    const keys = keysOf(issue).map((key) => (typeof key === 'number' || names.has(key) ? key : '*'));
    return atPath(keys, typeof rule === 'string' ? `${problem} (${rule})` : problem);
  }).join('; ');
}

function keysOf({ path = [] }: Issue): PropertyKey[] {
  return Array.from(path, (step) => (typeof step === 'object' ? step.key : step));
}

function atPath(keys: PropertyKey[], text: string): string {
  return keys.length > 0 ? `${keys.map(String).join('.')}: ${text}` : text;
}

/** Returns the names that occur in a schema. A path also has the keys of records, which are data. */
function declaredNames(schema: object): Set<unknown> {
  const names = new Set<unknown>();
  const parts = new Set<{ shape?: unknown }>([schema]);
  for (const part of parts) {
    try {
      for (const [name, member] of Object.entries({ ...part, shape: part.shape })) { // zod inherits the getter shape
        names.add(name).add(typeof member === 'string' && member);
        if (typeof member === 'object' && member !== null && parts.size < MAX_SCHEMA_PARTS) parts.add(member);
      }
    } catch {
      // A getter has thrown, so the names in this part are not shown.
    }
  }
  return names;
}
