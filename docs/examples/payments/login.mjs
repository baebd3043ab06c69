// Stands in for the identity provider of the payment example. It signs a token for anybody who asks.
//
// Usage: node login.mjs PORT
//   GET /jwks.json                     the public key
//   GET /token?user=ann&seconds=3600   a JWT, which has expired if the seconds are negative
import { generateKeyPairSync, sign } from "node:crypto";
import http from "node:http";

const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });

/**
 * @param {URLSearchParams} query
 * @returns {string}
 */
function token(query) {
  const exp = Math.floor(Date.now() / 1000) + Number(query.get("seconds") ?? 3600);
  const claims = { iss: "https://login.example.com", aud: "shop", sub: query.get("user"), exp };
  const signed = [{ alg: "ES256" }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  const signature = sign("sha256", Buffer.from(signed), { key: privateKey, dsaEncoding: "ieee-p1363" });
  return `${signed}.${signature.toString("base64url")}`;
}

http
  .createServer((request, response) => {
    const [path, query] = String(request.url).split("?");
    if (path === "/token") {
      response.end(token(new URLSearchParams(query)));
    } else if (path === "/jwks.json") {
      response.end(JSON.stringify({ keys: [publicKey.export({ format: "jwk" })] }));
    } else {
      response.writeHead(404).end();
    }
  })
  .listen(Number(process.argv[2]), "127.0.0.1");
