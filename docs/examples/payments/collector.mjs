// Stands in for the OpenTelemetry Collector in the payment example. It receives spans by OTLP/gRPC, and prints a
// line for each: trace id, parent span id (or "root"), span id, service and kind.
//
// Usage: node collector.mjs PORT
import http2 from "node:http2";
import { buffer } from "node:stream/consumers";

const GRPC_PREFIX_BYTES = 5;
const WIRE = { varint: 0, fixed64: 1, delimited: 2 };

// Field numbers of opentelemetry.proto.trace.v1.
const REQUEST = { resourceSpans: 1 };
const RESOURCE_SPANS = { resource: 1, scopeSpans: 2 };
const RESOURCE = { attributes: 1 };
const ATTRIBUTE = { key: 1, value: 2 };
const VALUE = { string: 1 };
const SCOPE_SPANS = { spans: 2 };
const SPAN = { traceId: 1, spanId: 2, parentSpanId: 4, kind: 6 };
const KINDS = ["unspecified", "internal", "server", "client", "producer", "consumer"];

/**
 * The encoded values at a path of field numbers in a protobuf message.
 *
 * @param {Buffer} message
 * @param {number} field
 * @param {...number} nested
 * @returns {Buffer[]}
 */
function select(message, field, ...nested) {
  const values = [];
  let at = 0;
  const varint = () => {
    for (let value = 0, scale = 1; ; scale *= 128) {
      const byte = message.readUInt8(at++);
      value += (byte % 128) * scale;
      if (byte < 128) {
        return value;
      }
    }
  };
  while (at < message.length) {
    const tag = varint();
    const type = tag % 8;
    const length = type === WIRE.delimited ? varint() : type === WIRE.fixed64 ? 8 : 4;
    const start = at;
    if (type === WIRE.varint) {
      varint();
    } else {
      at += length;
    }
    if (tag >> 3 === field) {
      values.push(message.subarray(start, at));
    }
  }
  return nested.length === 0 ? values : values.flatMap((value) => select(value, nested[0], ...nested.slice(1)));
}

/** @param {Buffer} resourceSpans */
function print(resourceSpans) {
  const service = select(resourceSpans, RESOURCE_SPANS.resource, RESOURCE.attributes)
    .filter((attribute) => String(select(attribute, ATTRIBUTE.key)) === "service.name")
    .flatMap((attribute) => select(attribute, ATTRIBUTE.value, VALUE.string));
  for (const span of select(resourceSpans, RESOURCE_SPANS.scopeSpans, SCOPE_SPANS.spans)) {
    const [trace, parent, id, kind] = [SPAN.traceId, SPAN.parentSpanId, SPAN.spanId, SPAN.kind].map((field) =>
      Buffer.concat(select(span, field)).toString("hex"),
    );
    console.log(trace, parent || "root", id, String(service), KINDS[Number(kind)]);
  }
}

http2
  .createServer(async (request, response) => {
    try {
      select((await buffer(request)).subarray(GRPC_PREFIX_BYTES), REQUEST.resourceSpans).forEach(print);
      response.addTrailers({ "grpc-status": "0" });
      response.writeHead(200, { "content-type": "application/grpc" }).end(Buffer.alloc(GRPC_PREFIX_BYTES));
    } catch (error) {
      console.error(`cannot read an OTLP request: ${error}`);
      response.destroy();
    }
  })
  .listen(Number(process.argv[2]), "127.0.0.1");
