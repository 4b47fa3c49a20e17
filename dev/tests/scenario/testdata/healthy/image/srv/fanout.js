// Splits each request among 16 threads, as a search or an image service does.
const hash = require("util").promisify(require("crypto").pbkdf2);

require("http").createServer(async (request, response) => {
  await Promise.all(Array.from({ length: 16 }, () => hash("text", "salt", 4000, 32, "sha256")));
  response.end("ok\n");
}).listen(8090);
