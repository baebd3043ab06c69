// An application that Store configures by xDS. `app.js SERVICE` calls the service as instructed.
const fs = require('fs');
const grpc = require('@grpc/grpc-js');
const xds = require('@grpc/grpc-js-xds');
xds.register();

const names = Object.fromEntries(Object.entries(grpc.status).map(([status, code]) => [code, status]));
const same = (bytes) => bytes;
const client = new grpc.Client('xds:///' + process.argv[2], new xds.XdsChannelCredentials(grpc.credentials.createInsecure()));

function call() {
  return new Promise((done) =>
    client.makeUnaryRequest('/test.Names/Who', same, same, Buffer.alloc(0), { deadline: Date.now() + 20000 },
      (error, answer) => {
        if (error) console.error(error.message);
        done(error ? names[error.code] : answer.subarray(2).toString());
      }));
}

async function run(until) {
  const answers = {};
  do {
    const answer = await call();
    answers[answer] = (answers[answer] || 0) + 1;
    await new Promise((done) => setTimeout(done, 2));
  } while (!fs.existsSync(until));
  console.log(JSON.stringify(answers));
}

let turn = Promise.resolve();
require('readline').createInterface({ input: process.stdin })
  .on('line', (line) => { turn = turn.then(() => run(JSON.parse(line).until)); })
  .on('close', () => turn.then(() => process.exit(0)));
