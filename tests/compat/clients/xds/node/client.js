// Calls xds:///SERVICE as instructed on standard input, one JSON object per line, and reports which instances responded.
const grpc = require('@grpc/grpc-js');
require('@grpc/grpc-js-xds').register();

const client = new grpc.Client('xds:///' + process.argv[2], grpc.credentials.createInsecure());
const names = Object.fromEntries(Object.entries(grpc.status).map(([name, code]) => [code, name]));
const same = (bytes) => bytes;
const now = () => Date.now() / 1000;
const later = (ms) => new Promise((done) => setTimeout(done, ms));

function call(order) {
  const headers = new grpc.Metadata();
  for (const [name, value] of Object.entries(order.headers || {})) headers.set(name, value);
  const deadline = Date.now() + 1000 * (order.timeout || 20);
  return new Promise((done) =>
    client.makeUnaryRequest('/test.Names/' + (order.method || 'Who'), same, same, Buffer.alloc(0), headers, { deadline },
      (error, answer) => done(error ? names[error.code] : answer.toString())));
}

async function run(order) {
  const answers = {}, first = {}, last = {};
  const one = async () => {
    const answer = await call(order);
    answers[answer] = (answers[answer] || 0) + 1;
    return answer;
  };
  if (order.seconds) {
    for (const end = now() + order.seconds; now() < end; await later(2)) {
      const answer = await one();
      last[answer] = now();
      first[answer] = first[answer] || last[answer];
    }
  } else {
    let left = order.calls;
    // Start calls one at a time: the circuit breaker does not see calls that start in the same turn of the event loop.
    const lane = async (_, i) => { await later(i); while (left-- > 0) await one(); };
    await Promise.all(Array.from({ length: order.at_once || 1 }, lane));
  }
  console.log(JSON.stringify({ answers, first, last }));
}

let turn = Promise.resolve();
require('readline').createInterface({ input: process.stdin })
  .on('line', (line) => { turn = turn.then(() => run(JSON.parse(line))); })
  .on('close', () => turn.then(() => process.exit(0)));
