import { randomBytes } from 'node:crypto'
import { noise } from '@chainsafe/libp2p-noise'
import { yamux } from '@chainsafe/libp2p-yamux'
import { identify } from '@libp2p/identify'
import { tcp } from '@libp2p/tcp'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import { noise as olderNoise } from 'older-noise'
import { yamux as olderYamux } from 'older-yamux'
import { identify as olderIdentify } from 'older-identify'
import { tcp as olderTcp } from 'older-tcp'
import { multiaddr as olderMultiaddr } from 'older-multiaddr'
import { createLibp2p as createOlderLibp2p } from 'older-libp2p'
import { redis } from './redis.js'

const Protocol = '/echo/1.0.0'
const payloads = {
  empty: Buffer.alloc(0),
  'one byte': Buffer.from('x'),
  unicode: Buffer.from('Gürteltier 犰狳 🦔'),
  '1 MiB': randomBytes(1 << 20)
}

const newer = await createLibp2p({ transports: [tcp()], connectionEncrypters: [noise()], streamMuxers: [yamux()], services: { identify: identify() } })
const older = await createOlderLibp2p({
  transports: [olderTcp()], connectionEncryption: [olderNoise()], streamMuxers: [olderYamux()], services: { identify: olderIdentify() }
})
const address = await redis('GET', 'echo:address')
let failed = 0

await check('libp2p 3', data => echo(newer, multiaddr(address), data))
await check('libp2p 1', data => echoOlder(older, olderMultiaddr(address), data))
await Promise.all([newer.stop(), older.stop()])
console.log(failed === 0 ? 'all echoes are equal' : `${failed} echoes differ`)
process.exit(failed === 0 ? 0 : 1)

async function check (client, send) {
  for (const [name, data] of Object.entries(payloads)) {
    report(`${client}, ${name}`, data.equals(await send(data)))
  }

  const words = Array.from({ length: 20 }, (_, number) => Buffer.from(`stream ${number}`))
  const answers = await Promise.all(words.map(send))
  report(`${client}, 20 streams at once`, answers.every((answer, number) => answer.equals(words[number])))
}

function report (what, isEqual) {
  failed += isEqual ? 0 : 1
  console.log(`${isEqual ? 'equal ' : 'DIFFERS'} ${what}`)
}

async function echo (node, peer, data) {
  const stream = await node.dialProtocol(peer, Protocol)
  const answer = read(stream)
  for (let at = 0; at < data.length; at += 65536) {
    if (!stream.send(data.subarray(at, at + 65536))) {
      await stream.onDrain()
    }
  }
  await stream.close()
  return answer
}

async function echoOlder (node, peer, data) {
  const stream = await node.dialProtocol(peer, Protocol)
  const [answer] = await Promise.all([read(stream.source), stream.sink(data.length === 0 ? [] : [data])])
  return answer
}

async function read (source) {
  const parts = []
  for await (const part of source) {
    parts.push(Buffer.from(part.subarray()))
  }
  return Buffer.concat(parts)
}
