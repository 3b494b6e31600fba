// @ts-check
// A closed button stays at any node that lets it connect. In its bundle this file replaces the SDK's search for a nearer
// or healthier one, which would cost each view of a product's page more bytes and requests.

class NoSearch {
  answered() {}
  failed() {}
  async race() {}
  stop() {}
}

export { NoSearch as NearestNode, NoSearch as NodeCheck };

/** The frame came from its address, so that is right. */
export async function wrongAddresses() {}
