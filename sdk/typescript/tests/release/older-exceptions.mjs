// What of an earlier release is not run against today's node, or fails there, and why.

/** Files of tests that say nothing about whether a program still works. */
export const NOT_RUN = {
  'sdk/typescript/tests/api.test.mjs': 'It checks that generated types are up to date.',
  'sdk/typescript/tests/package.test.mjs': 'It checks how the package is packed.',
  'tests/generated/python-unit.test.mjs': 'It starts no node.',
  'tests/generated/reference.test.mjs': 'It checks that generated pages are up to date. Their examples are run.',
};

/** Tests in files that are run, whose result says nothing either. With a commit before its name, only that release's is meant. */
export const NOT_COUNTED = [
  // It checks that generated calls are up to date, so any new operation makes it fail.
  'the calls of the Python package are those of the node',
  // It waits for a count of exactly two mails, and races with the third: the notice of the reset, which closes a hole.
  // Today's test of this name has the same steps, and receives that notice too.
  'a reset link comes by STARTTLS, with no words of the user before it',
  // It polls for the client to be offline, and misses one that is back within 20 ms. The next release's test records the states.
  '34bbc988 a session that was ended elsewhere closes the client, or gets a new token',
];

/**
 * By commit: the `tests` that fail, and the places in the `examples` of the API reference that differ. `says` matches the
 * failure, and an entry that no longer does fails too. A new entry needs a corrected wrong result or a closed hole as `why`.
 */
export const FAILING = {
  '0a1c6ae2': {
    tests: {
      'the commands in the first page for operators work as they stand': {
        says: /has not printed # → sign_up = "invited"/,
        why:
          'Two releases contradict each other: in the manual of 0.3.0, `config print` shows `auth.sign_up = …`, which is the ' +
          'same TOML. That manual has the same commands, and passes.',
      },
    },
  },
  '5860d34d': {
    examples: {
      'create_webhook.url': {
        says: /is "https:\/\/chat\.example\.org\/v1\/hooks\/IDID"/,
        why: 'Corrected: it named the node that was asked, although the server has a public address.',
      },
      'begin_second_factor.uri': {
        says: /is "otpauth:\/\/totp\/Plum%20Garden:sora%40chat\.example\.org\?secret=…&issuer=Plum%20Garden"/,
        why: 'Corrected: without the host, accounts on two servers of one name had the same label in an authenticator app.',
      },
    },
  },
};
