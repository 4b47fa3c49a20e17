const http = require("http");

const agent = new http.Agent({keepAlive: true});
const [host, port] = process.env.ADDRESS.split(":");

function transformItems() {
  const items = Array.from({length: 1000}, (_, id) => ({id, name: `item ${id}`, price: id / 7, tags: ["a", "b", "c"]}));
  return JSON.parse(JSON.stringify(items));
}

http.createServer({keepAliveTimeout: 3600e3}, (request, response) => {
  http.get(process.env.BACKEND + request.url, {agent}, backend => {
    backend.resume().on("end", () => response.end(String(transformItems().length)));
  });
}).listen(port, host);
