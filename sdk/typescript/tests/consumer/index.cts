import madang = require('madang');
import element = require('madang/element');
import node = require('madang/node');
import secret = require('madang/secret');

element.defineMadangChat();
const storage: madang.OutboxStorage = node.fileStorage('unsent');
void secret.memorySecrets().get('key');
const none: madang.ClientOptions = { storage };
try {
  new madang.Client('ftp://127.0.0.1', none);
} catch (error) {
  if (!(error instanceof TypeError)) throw error;
  console.log('commonjs');
}
