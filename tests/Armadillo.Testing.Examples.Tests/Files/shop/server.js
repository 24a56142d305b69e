// Responds to every request with the name of its database.
const database = new URL(process.env.DATABASE_URL).pathname.slice(1);
require('http').createServer((request, response) => response.end(database)).listen(process.env.PORT, process.env.HOST);
