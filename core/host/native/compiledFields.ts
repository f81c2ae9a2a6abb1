import { compileFunction } from "node:vm";
import { setFieldAccess } from "../../wire/codec.ts";
import type { FieldAccess, Placed } from "../../wire/codec.ts";
import type { Values } from "../../wire/schema.ts";

/** Makes the wire codecs use `compileFields`. */
export function enableCompiledFields(): void {
  setFieldAccess(compileFields);
}

/**
 * Unrolls the loop over a struct's fields. V8 cannot optimize a loop that all structs share, because it sees
 * too many object shapes and codecs there. The source contains only names from the schemas, never data.
 */
function compileFields(fields: readonly Placed[], defaults: Values): FieldAccess {
  const quoted = JSON.stringify;
  const names = Object.keys(defaults);
  const constants = [
    ...names.map((name, at) => `const initial${at} = defaults[${quoted(name)}];`),
    ...fields.map(
      (_, at) => `const { codec: codec${at}, defaultValue: absent${at} } = fields[${at}];`,
    ),
  ];
  const reads = fields.map(
    ({ name, path }, at) => `
      start = reader.position;
      value = codec${at}.read(reader, target);
      if (reader.failed) return reader.locate(start, ${quoted(path)});
      ${name === null ? "" : `target[${quoted(name)}] = value;`}`,
  );
  const writes = fields.map(
    ({ name }, at) => `
      value = ${name === null ? "undefined" : `source[${quoted(name)}]`};
      codec${at}.write(writer, value === undefined ? absent${at} : value, source);`,
  );
  const source = `
    ${constants.join("\n")}
    return {
      create: () => ({ ${names.map((name, at) => `${quoted(name)}: initial${at}`).join()} }),
      read(reader, target) { let start, value; ${reads.join("")} },
      write(writer, source) { let value; ${writes.join("")} },
    };`;
  return compileFunction(source, ["fields", "defaults"])(fields, defaults) as FieldAccess;
}
