// Prints one line for each property of the hand-written TypeScript client that a caller can depend on. The argument is
// the package's directory. Types are expanded, so that naming or moving one changes nothing. Adding a name, a member
// or an optional parameter only adds lines.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';

const directory = process.argv[2];
const manifest = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as { main: string; exports?: Record<string, string> };
const entries = new Map(
  Object.entries(manifest.exports ?? { '.': manifest.main })
    .filter(([, file]) => /^[^*]*\.js$/.test(file))
    .map(([subpath, file]) => [subpath, join(directory, file.replace(/js$/, 'd.ts'))]),
);
const program = ts.createProgram([...entries.values()], { strict: true, target: ts.ScriptTarget.ES2022, module: ts.ModuleKind.NodeNext });
const checker = program.getTypeChecker();

function resolve(symbol: ts.Symbol): ts.Symbol {
  return symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
}

function isHandWritten(symbol: ts.Symbol | undefined): boolean {
  return symbol?.declarations?.some((d) => !/\/(gen|node_modules)\//.test(d.getSourceFile().fileName)) ?? false;
}

function isPublic(member: ts.Symbol): boolean {
  const modifiers = member.valueDeclaration ? ts.getCombinedModifierFlags(member.valueDeclaration) : 0;
  return !(modifiers & ts.ModifierFlags.NonPublicAccessibilityModifier) && !member.name.startsWith('#');
}

/** Describes a type that the caller supplies if input is true, and otherwise one that it receives. */
function describe(path: string, type: ts.Type, input: boolean): void {
  const isClass = ((type.getSymbol()?.flags ?? 0) & ts.SymbolFlags.Class) !== 0;
  const isMapped = ((type as ts.ObjectType).objectFlags & ts.ObjectFlags.Mapped) !== 0 && type.getProperties().length > 0;
  const isDerived = type.isIntersection() || type.aliasSymbol?.name === 'Omit' || (isMapped && isHandWritten(type.aliasSymbol));
  const awaited = type.getSymbol()?.name === 'Promise' ? checker.getAwaitedType(type) : undefined;
  if (awaited?.getSymbol()?.name === '__type' && !awaited.aliasSymbol) {
    describeMembers(`await ${path}`, awaited, input);
  } else if (type.isUnion() && input) {
    for (const member of type.types) describe(path, member, input); // an input may accept more
  } else if (isDerived || (type.flags & ts.TypeFlags.Object && !isClass && isHandWritten(type.getSymbol()))) {
    describeMembers(path, type, input);
  } else {
    // The compiler lists the literals of a union in the order in which it has met them anywhere in the program.
    const printed = checker.typeToString(type, undefined, ts.TypeFormatFlags.NoTruncation);
    const text = printed.replace(/"[\w-]*"( \| "[\w-]*")+/g, (union) => union.split(' | ').sort().join(' | '));
    console.log(`${path}: ${input ? text : text.replace(/WithReference<(\w+)>/g, '$1')}`); // a result may have more members
  }
}

function describeMembers(path: string, type: ts.Type, input: boolean): void {
  const members = checker.getPropertiesOfType(type).filter(isPublic);
  // The name of a member such as [Symbol.asyncDispose] ends with a number that depends on the rest of the program.
  for (const member of members) describe(`${path}.${member.name.replace(/@\d+$/, '')}`, checker.getTypeOfSymbol(member), input);
  if (input) describeRequired(path, members.filter((m) => !(m.flags & ts.SymbolFlags.Optional)).length, members.length);
  for (const signature of type.getCallSignatures()) describeSignature(path, signature, input);
}

function describeSignature(path: string, signature: ts.Signature, input: boolean): void {
  signature.parameters.forEach((p, i) => describe(`${path}(${i})`, checker.getTypeOfSymbol(p), !input));
  describe(`${path}()`, signature.getReturnType(), input);
  const required = signature.getDeclaration()?.parameters.filter((p) => !p.dotDotDotToken && !checker.isOptionalParameter(p));
  if (!input) describeRequired(path, required?.length ?? 0, signature.parameters.length);
}

function describeRequired(path: string, required: number, total: number): void {
  for (let count = required; count <= total; count++) console.log(`${path} requires at most ${count}`);
}

function describeExport(name: string, symbol: ts.Symbol): void {
  const target = resolve(symbol);
  console.log(name);
  if (!isHandWritten(target)) return;
  if (target.flags & ts.SymbolFlags.Type) describeMembers(name, checker.getDeclaredTypeOfSymbol(target), false);
  // A class that is exported only as a type has no public constructor.
  if (target.flags & ts.SymbolFlags.Value && !symbol.declarations?.some(ts.isTypeOnlyExportDeclaration)) {
    const value = checker.getTypeOfSymbol(target);
    for (const signature of value.getCallSignatures()) describeSignature(name, signature, false);
    for (const signature of value.getConstructSignatures()) describeSignature(`new ${name}`, signature, false);
    for (const member of value.getProperties().filter((m) => isHandWritten(m) && isPublic(m))) {
      describe(`static ${name}.${member.name}`, checker.getTypeOfSymbol(member), false);
    }
  }
}

for (const [subpath, file] of entries) {
  for (const symbol of checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)!)!)) {
    describeExport(`${subpath}/${symbol.name}`, symbol);
  }
}
