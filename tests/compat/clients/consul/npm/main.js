// Runs the documented examples of the npm client "consul" against the host and port in the arguments.
const Consul = require("consul");

const [host, port, name] = process.argv.slice(2);
const consul = new Consul({ host, port });

function check(what, found, expected) {
  if (JSON.stringify(found) !== JSON.stringify(expected)) {
    throw new Error(`${what}: ${JSON.stringify(found)} (expected: ${JSON.stringify(expected)})`);
  }
}

async function main() {
  check("set", await consul.kv.set(`${name}/a`, "1"), true);
  check("get", (await consul.kv.get(`${name}/a`)).Value, "1");
  check("keys", await consul.kv.keys(`${name}/`), [`${name}/a`]);

  const watch = consul.watch({ method: consul.kv.get, options: { key: `${name}/a` } });
  const values = [];
  const seen = new Promise((resolve, reject) => {
    watch.on("error", reject);
    watch.on("change", (data) => {
      values.push(data.Value);
      if (values.length === 1) consul.kv.set(`${name}/a`, "2").catch(reject);
      if (values.length === 2) resolve();
    });
  });
  await seen;
  watch.end();
  check("watch", values, ["1", "2"]);

  const session = await consul.session.create({ ttl: "10s" });
  check("lock", await consul.kv.set({ key: `${name}/lock`, value: "me", acquire: session.ID }), true);
  check("renew", (await consul.session.renew(session.ID))[0].ID, session.ID);
  await consul.session.destroy(session.ID);

  await consul.agent.service.register({ name, id: `${name}-1`, address: "10.0.0.1", port: 80, check: { ttl: "20s" } });
  await consul.agent.check.pass(`service:${name}-1`);
  check("health", (await consul.health.service({ service: name, passing: true })).length, 1);
  check("list", Object.keys(await consul.agent.service.list()).includes(`${name}-1`), true);
  check("nodes", (await consul.catalog.service.nodes(name))[0].ServicePort, 80);
  await consul.agent.service.deregister(`${name}-1`);
  check("services", Object.keys(await consul.catalog.service.list()).includes(name), false);
  await consul.kv.del({ key: `${name}/`, recurse: true });
  console.log("all as documented");
}

main().catch((e) => {
  console.error(e);
  process.exit(1);
});
