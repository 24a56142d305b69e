import { noise } from '@chainsafe/libp2p-noise'
import { yamux } from '@chainsafe/libp2p-yamux'
import { identify } from '@libp2p/identify'
import { tcp } from '@libp2p/tcp'
import { createLibp2p } from 'libp2p'
import { redis } from './redis.js'

const node = await createLibp2p({
  addresses: { listen: [`/ip4/127.0.0.1/tcp/${process.env.PORT}`] },
  transports: [tcp()],
  connectionEncrypters: [noise()],
  streamMuxers: [yamux()],
  services: { identify: identify() }
})
await node.handle('/echo/1.0.0', async stream => {
  for await (const data of stream) {
    if (!stream.send(data)) {
      await stream.onDrain()
    }
  }
  await stream.close()
}, { maxInboundStreams: 100 })

const address = node.getMultiaddrs()[0].toString()
await redis('SET', 'echo:address', address)
console.log(address)

process.once('SIGTERM', async () => {
  console.log('stopping')
  await redis('DEL', 'echo:address')
  await node.stop()
  process.exit(0)
})
