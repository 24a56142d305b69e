// Connects mongosh to the server under test, and keeps the script that follows from reaching any other.
server => {
  const refusal = 'A migration can connect only to its own server. Use db, or db.getSiblingDB(name).';

  // The shell rewrites the functions of a script into asynchronous ones, which Node.js itself could not call.
  require('vm').runInThisContext(`(socket, server, refusal) => {
    const connect = socket.connect;
    socket.connect = function (...parameters) {
      const { host, port } = parameters.flat()[0];
      if (host !== server.host || Number(port) !== server.port) throw new Error(refusal);
      return connect.apply(this, parameters);
    };
  }`)(require('net').Socket.prototype, server, refusal);

  // In the official image, the default address is that of the server which the script prepares, and needs no login.
  const ShellMongo = Mongo;
  const open = (address = 'localhost') => {
    const match = /^(?:mongodb:\/\/)?([^@/]*@)?(?:localhost|127\.0\.0\.1)(?::27017)?(?:\/([^?]*)(\?.*)?)?$/.exec(address);
    if (!match) throw new Error(refusal);
    const [, login, name = '', options = ''] = match;
    const url = login ? `mongodb://${login}${server.host}:${server.port}/${name}${options}` : server.url;
    return new ShellMongo(url).getDB(name || 'test');
  };
  globalThis.Mongo = function (address) {
    return open(address).getMongo();
  };
  globalThis.connect = (address, user, password) => {
    const isName = /^[\w-]+$/.test(address) && address !== 'localhost';
    const database = open(isName ? `localhost/${address}` : address);
    if (user) database.auth(user, password);
    return database;
  };

  process.env.MONGO_INITDB_DATABASE = server.database;
  if (server.password) {
    process.env.MONGO_INITDB_ROOT_USERNAME = server.user;
    process.env.MONGO_INITDB_ROOT_PASSWORD = server.password;
  }

  db = open(`localhost/${server.database}`);
}
