// Prints the reference of the TypeScript client in the working directory as Markdown. TypeDoc reads the source. Its
// Markdown plugin is not used, because that repeats every signature in tables.
import process from 'node:process';

import { Application, ReflectionKind as Kind } from 'typedoc';

const modules = { index: 'regent-client', testing: 'regent-client/testing', otel: 'regent-client/otel' };

const app = await Application.bootstrap({
  entryPoints: Object.keys(modules).map((name) => `src/${name}.ts`),
  externalPattern: ['**/src/gen/**', '**/node_modules/**'],
  excludeExternals: true,
  excludeInternal: true,
  excludeProtected: true,
  disableSources: true,
  skipErrorChecking: true,
  readme: 'none',
  sort: ['source-order'],
  logLevel: 'Error',
});
const project = await app.convert();
if (!project) process.exit(1);

const print = (text) => text && process.stdout.write(`\n${text}\n`);
const code = (text) => print('```ts\n' + text + '\n```');
const link = (text, heading = text) => `[${text}](#${heading.toLowerCase().replace(/[./]/g, '').replaceAll(' ', '-')})`;
// Anchors ignore case, so pushed and Pushed need the name of their module.
const title = (r) => (r.parent.name === 'index' ? r.name : `${r.parent.name}.${r.name}`);
const summary = (r) => r.comment?.summary.map((part) => part.text).join('') ?? '';
// Outside code, a git host takes <T> for an HTML tag.
const prose = (r) => print(summary(r).replace(/```.*?```|`[^`]*`|</gs, (part) => (part === '<' ? '\\<' : part)));
const optional = (r) => (r.flags.isOptional ? '?' : '');

function typeParameters({ typeParameters: all }) {
  const text = (p) => p.name + (p.type ? ` extends ${p.type}` : '') + (p.default ? ` = ${p.default}` : '');
  return all?.length ? `<${all.map(text).join(', ')}>` : '';
}

function parameter(p) {
  const name = (p.flags.isRest ? '...' : '') + (p.name.startsWith('__') ? 'options' : p.name);
  if (p.defaultValue === '...') return `${name}?: ${p.type}`; // TypeDoc keeps only literals
  return p.defaultValue ? `${name}: ${p.type} = ${p.defaultValue}` : `${name}${optional(p)}: ${p.type}`;
}

function signature(name, s) {
  const parameters = (s.parameters ?? []).map(parameter);
  const text = (list) => `${name}${typeParameters(s)}(${list})${s.kind === Kind.ConstructorSignature ? '' : `: ${s.type}`}`;
  const line = text(parameters.join(', '));
  return line.length <= 100 || parameters.length < 2 ? line : text(`\n${parameters.map((p) => `  ${p},\n`).join('')}`);
}

/** Returns the body of a type, with each member's comment above it. */
function body(members) {
  const declarations = (m) => m.signatures?.map((s) => [s, signature(m.name + optional(m), s)])
    ?? [[m.getSignature ?? m, `${m.flags.isReadonly || m.getSignature ? 'readonly ' : ''}${m.name}${optional(m)}: ${(m.getSignature ?? m).type}`]];
  const lines = members.flatMap(declarations).flatMap(([r, text]) => [
    ...summary(r).split('\n').filter(Boolean).map((line) => `// ${line}`),
    ...`${text};`.split('\n'),
  ]);
  return lines.length ? `{\n${lines.map((line) => `  ${line}\n`).join('')}}` : '{}';
}

function callable(name, r) {
  for (const s of r.signatures) {
    code(signature(name, s));
    prose(s);
  }
}

function classOrInterface(r) {
  const isClass = r.kind === Kind.Class;
  // The members of a private base are shown as the type's own, and those of any other are left to it.
  const bases = r.extendedTypes?.filter((t) => t.reflection || t.name === 'Error') ?? [];
  const inherited = (m) => m.inheritedFrom && bases.some((t) => !t.reflection || t.reflection.getChildByName(m.name));
  const members = (r.children ?? []).filter((m) => !inherited(m));
  const methods = isClass ? members.filter((m) => m.signatures) : [];
  const head = `${isClass ? 'class' : 'interface'} ${r.name}${typeParameters(r)}${bases.length ? ` extends ${bases.join(', ')}` : ''}`;
  const calls = r.signatures ? [{ name: '', flags: {}, signatures: r.signatures }] : [];
  code(`${head} ${body([...calls, ...members.filter((m) => !methods.includes(m))])}`);
  prose(r);
  for (const m of methods) {
    print(`#### ${m.kind === Kind.Constructor ? 'new ' + r.name : `${r.name}.${m.name}`}`);
    callable(m.kind === Kind.Constructor ? `new ${r.name}` : (m.flags.isStatic ? 'static ' : '') + m.name, m);
  }
}

function declaration(r) {
  print(`### ${title(r)}`);
  if (r.kind === Kind.Function) return callable(`function ${r.name}`, r);
  if (r.kindOf([Kind.Class, Kind.Interface])) return classOrInterface(r);
  if (r.kind === Kind.TypeAlias) code(`type ${r.name}${typeParameters(r)} = ${r.type ?? body(r.children ?? [])};`);
  else code(`const ${r.name}: ${r.type};`);
  prose(r);
}

for (const name of Object.values(modules)) process.stdout.write(`- ${link(`Module ${name}`)}\n`);
for (const [file, name] of Object.entries(modules)) {
  const all = project.getChildByName(file).children.filter((r) => !r.kindOf([Kind.Namespace, Kind.Reference]));
  all.sort((a, b) => (a.name.toLowerCase() < b.name.toLowerCase() ? -1 : 1));
  print(`## Module ${name}`);
  const kinds = { Classes: [Kind.Class], Functions: [Kind.Function, Kind.Variable], Types: [Kind.Interface, Kind.TypeAlias] };
  for (const [label, kind] of Object.entries(kinds)) {
    const names = all.filter((r) => r.kindOf(kind)).map((r) => link(r.name, title(r)));
    if (names.length) print(`${label}: ${names.join(', ')}`);
  }
  all.forEach(declaration);
}
