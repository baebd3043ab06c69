// A service of the payment example. It passes each request to the next service through its sidecar, and knows
// nothing about Store, TLS or tokens.
//
// Usage: node service.mjs NAME PORT NEXT_SERVICE SIDECAR_PORT
import { once } from "node:events";
import http from "node:http";
import net from "node:net";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";

const [name, port, next, sidecarPort] = process.argv.slice(2);
const sidecar = { host: "127.0.0.1", port: Number(sidecarPort) };

/** An application must pass on the first two headers, or the trace breaks at it. */
const PROPAGATED = ["traceparent", "tracestate", "x-request-id", "x-user", "x-canary"];

/** @typedef {{status: number, body: string}} Reply */

/**
 * @param {http.IncomingMessage} request
 * @returns {Promise<Reply>}
 */
async function callNextService(request) {
  const propagated = Object.entries(request.headers).filter(([header]) => PROPAGATED.includes(header));
  const headers = { ...Object.fromEntries(propagated), host: next };
  const call = http.request({ ...sidecar, method: request.method, path: request.url, headers });
  const [response] = await once(call.end(), "response");
  return { status: response.statusCode, body: await text(response) };
}

/**
 * @param {http.IncomingMessage} request
 * @returns {Promise<Reply>}
 */
async function countInRedis(request) {
  const user = encodeURIComponent(String(request.headers["x-user"]));
  const socket = net.connect(sidecar);
  try {
    socket.write(`INCR entries:${user}\r\n`);
    for await (const line of createInterface({ input: socket })) {
      if (!line.startsWith(":")) {
        throw new Error(line);
      }
      return { status: 200, body: `entry ${line.slice(1)} of ${user}\n` };
    }
    throw new Error("the connection to Redis was closed");
  } finally {
    socket.destroy();
  }
}

const server = http.createServer(async (request, response) => {
  const call = next === "redis" ? countInRedis(request) : callNextService(request);
  const reply = await call.catch((error) => ({ status: 502, body: `${error.message}\n` }));
  response.writeHead(reply.status, { "content-type": "text/plain" }).end(`${name} > ${reply.body}`);
});
server.listen(Number(port), "127.0.0.1");
