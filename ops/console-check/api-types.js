// Writes the TypeScript types of the API's JSON, from the .proto files, to target/api.d.ts.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import protobuf from 'protobufjs';

const PROTOS = new URL('../../proto/src/main/protobuf/', import.meta.url);
const TARGET = new URL('target/', import.meta.url);

const root = new protobuf.Root();
for (const file of readdirSync(PROTOS, { recursive: true }).sort()) {
  if (file.endsWith('.proto') && !file.includes('/internal/')) {
    protobuf.parse(readFileSync(new URL(file, PROTOS), 'utf8'), root);
  }
}

const nameOf = (object) => object.fullName.slice(1);

function typeOf(field) {
  if (field.resolvedType) return nameOf(field.resolvedType);
  if (field.type === 'bool') return 'boolean';
  return /^(string|bytes|.*64)$/.test(field.type) ? 'string' : 'number';
}

/** The dispatcher prints every field that has no presence, also if it has its default value. */
function member(field) {
  field.resolve();
  if (field.map) return `${field.name}: { [key: string]: ${typeOf(field)} };`;
  if (field.repeated) return `${field.name}: ${typeOf(field)}[];`;
  const optional = field.partOf || field.resolvedType instanceof protobuf.Type;
  return `${field.name}${optional ? '?' : ''}: ${typeOf(field)};`;
}

const methods = [];

function declare(object) {
  if (object instanceof protobuf.Enum) {
    return `type ${object.name} = ${Object.keys(object.values).map(JSON.stringify).join(' | ')};`;
  }
  if (object instanceof protobuf.Service) {
    methods.push(...object.methodsArray.filter((method) => !method.requestStream).map((method) => method.resolve()));
    return '';
  }
  const nested = object.nestedArray?.length
    ? `namespace ${object.name} {\n${object.nestedArray.map(declare).join('\n')}\n}`
    : '';
  if (!(object instanceof protobuf.Type)) return nested;
  return `interface ${object.name} { ${object.fieldsArray.map(member).join(' ')} }\n${nested}`;
}

function signatures(streaming) {
  return methods
    .filter((method) => Boolean(method.responseStream) === streaming)
    .map(({ parent, name, resolvedRequestType: request, resolvedResponseType: response }) => {
      return `'${nameOf(parent)}/${name}': { request: ${nameOf(request)}; response: ${nameOf(response)} };`;
    })
    .join('\n');
}

const messages = declare(root.lookup('byssus'));
mkdirSync(TARGET, { recursive: true });
writeFileSync(
  new URL('api.d.ts', TARGET),
  `declare ${messages}
declare namespace byssus {
/** A request, in which every field is optional. */
type Input<T> = T extends (infer E)[] ? Input<E>[] : T extends object ? { [K in keyof T]?: Input<T[K]> } : T;
interface Unary {\n${signatures(false)}\n}
interface Streaming {\n${signatures(true)}\n}
}
`,
);
