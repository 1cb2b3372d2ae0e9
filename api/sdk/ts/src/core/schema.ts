import { DeadLetter } from './errors.js';
import { describeWithoutData, type Issue } from './schema-issues.js';

/** The part of the Standard Schema interface (standardschema.dev) that the client uses. zod, Valibot and ArkType have it. */
export interface StandardSchema<T> {
  readonly '~standard': {
    readonly validate: (value: unknown) => Result<T> | Promise<Result<T>>;
  };
}

type Result<T> = { readonly value: T; readonly issues?: undefined } | { readonly issues: readonly Issue[] };

/** The option that gives a handler's payloads their type. */
export interface SchemaOptions<T> {
  /** Validates each payload before the handler receives the schema's output. A mismatch is dead-lettered. */
  schema?: StandardSchema<T>;
}

const mismatches = new WeakSet<DeadLetter>();

/** Returns the error for a message that this version of the code cannot handle. A task's job then waits for a newer worker. */
export function refusal(text: string): DeadLetter {
  const error = new DeadLetter(text);
  mismatches.add(error);
  return error;
}

function undecodable(issues: string): DeadLetter {
  return refusal(`the payload cannot be decoded: ${issues}`);
}

/** Reports whether an error is a refusal, such as that of a delivered payload which does not match its schema. */
export function isUndecodable(error: unknown): boolean {
  return error instanceof DeadLetter && mismatches.has(error);
}

/**
 * Returns a function that copies a message with the schema's output as its value. The original keeps its payload,
 * because middleware can repeat a call.
 */
export function validator(schema: StandardSchema<unknown> | undefined) {
  if (schema === undefined) return undefined;
  if (typeof schema?.['~standard']?.validate !== 'function') throw new TypeError('schema must be a Standard Schema, such as one of zod');
  return async <M extends { value: unknown }>(message: M): Promise<M> => {
    const value = await parse(schema, message.value, undecodable);
    // A spread would leave out the signal.
    const copy = Object.defineProperties({}, Object.getOwnPropertyDescriptors(message)) as M;
    return Object.assign(copy, { value });
  };
}

/** Returns the schema's output for a value, or throws the error that mismatch makes of the issues. */
export async function parse<T>(schema: StandardSchema<T>, value: unknown, mismatch: (issues: string) => Error): Promise<T> {
  const result = await schema['~standard'].validate(value);
  if (result.issues) throw mismatch(describeWithoutData(result.issues, schema));
  return result.value;
}
