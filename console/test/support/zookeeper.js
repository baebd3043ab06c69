// As much of ZooKeeper's protocol as the tests need to fill the tree.
import { once } from "node:events";
import { connect } from "node:net";

const [CREATE, AUTH, CLOSE] = [1, 100, -11];
const ALL_PERMISSIONS = 31;

function int(value) {
    const bytes = Buffer.alloc(4);
    bytes.writeInt32BE(value);
    return bytes;
}

/** Text or bytes after their length. */
function sized(value) {
    return value === null ? int(-1) : Buffer.concat([int(Buffer.byteLength(value)), Buffer.from(value)]);
}

/** Opens a session on node 1 as the administrator. It sends no pings, and so lasts for 40 s after its last request. */
export async function zooKeeperSession() {
    const socket = connect(Number(process.env.STORE_TEST_PORT) + 4, "127.0.0.1");
    await once(socket, "connect");
    const chunks = socket[Symbol.asyncIterator]();
    let received = Buffer.alloc(0);
    const exchange = async (...fields) => {
        socket.write(sized(Buffer.concat(fields)));
        while (received.length < 4 || received.length < 4 + received.readInt32BE()) {
            const { done, value } = await chunks.next();
            if (done) throw new Error("the node closed the ZooKeeper connection");
            received = Buffer.concat([received, value]);
        }
        const response = received.subarray(4, 4 + received.readInt32BE());
        received = received.subarray(4 + response.length);
        return response;
    };
    const request = async (op, ...fields) => {
        const error = (await exchange(int(op === AUTH ? -4 : 1), int(op), ...fields)).readInt32BE(12);
        if (error) throw new Error(`ZooKeeper operation ${op}: error ${error}`);
    };

    const none = Buffer.alloc(8);
    const id = (await exchange(int(0), none, int(40_000), none, sized(Buffer.alloc(16)))).readBigInt64BE(8);
    await request(AUTH, int(0), sized("digest"), sized(`store-token:${process.env.STORE_TOKEN}`));
    return {
        id,
        create(path, data, { ephemeral = false, scheme = "world", identity = "anyone" } = {}) {
            const acl = [int(1), int(ALL_PERMISSIONS), sized(scheme), sized(identity)];
            return request(CREATE, sized(path), sized(data), ...acl, int(ephemeral ? 1 : 0));
        },
        close: () => request(CLOSE).finally(() => socket.destroy()),
    };
}
