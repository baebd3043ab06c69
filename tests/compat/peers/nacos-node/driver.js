// Runs the commands of the test class Application with Nacos' Node.js client.
import { Console } from "node:console";
import { createInterface } from "node:readline";
import nacos from "nacos";

const GROUP = "shop";
const { SERVERS, USERNAME: username, PASSWORD: password, OWN_ADDRESS: ip } = process.env;
const logger = new Console(process.stderr);
const naming = new nacos.NacosNamingClient({ serverList: SERVERS, username, password, logger });
const config = new nacos.NacosConfigClient({ serverAddr: SERVERS, username, password });
config.on("error", logger.error);
await naming.ready();

const healthy = (instances) =>
    instances
        .filter((each) => each.healthy)
        .map((each) => `${each.ip}:${each.port}`)
        .sort()
        .join(",");
const instance = (port) => ({ ip, port: Number(port), weight: 2.5, metadata: { stage: "blue" } });

const queries = {
    list: async (name) => healthy(await naming.getAllInstances(name, "DEFAULT_GROUP", "", false)),
    get: async (name) => (await config.getConfig(name, GROUP)) ?? "",
};
const actions = {
    register: (name, port) => naming.registerInstance(name, instance(port)),
    deregister: (name, port) => naming.deregisterInstance(name, instance(port)),
    subscribe: (name) => naming.subscribe(name, (instances) => console.log("instances", name, healthy(instances))),
    publish: (name, content) => config.publishSingle(name, GROUP, content),
    remove: (name) => config.remove(name, GROUP),
    listen: (name) =>
        config.subscribe({ dataId: name, group: GROUP }, (content) => console.log("content", name, content ?? "")),
};

for await (const line of createInterface({ input: process.stdin })) {
    const [command, name, ...value] = line.split(" ");
    try {
        if (command in queries) {
            console.log("reply", await queries[command](name));
        } else {
            await actions[command](name, value.join(" "));
            console.log("reply ok");
        }
    } catch (error) {
        console.log("reply error", error.message);
    }
}
