// What of the last release is not run against today's node, or fails there, and why.

/** Files of tests that say nothing about whether a program still works. */
export const NOT_RUN = {
  'sdk/typescript/tests/api.test.mjs': 'It checks that generated types are up to date.',
  'sdk/typescript/tests/package.test.mjs': 'It checks how the package is packed.',
  'tests/generated/python-unit.test.mjs': 'It starts no node.',
  'tests/generated/reference.test.mjs': 'It checks that generated pages are up to date. Their examples are run.',
};

/** Tests in files that are run, whose result says nothing either. */
export const NOT_COUNTED = [
  // It checks that generated calls are up to date, so any new operation makes it fail.
  'the calls of the Python package are those of the node',
];

/** The steps of the changelog for a server that stays open to everybody, takes weak passwords, and previews its intranet. */
export const UPGRADE_STEPS = {
  MADANG_AUTH__SIGN_UP: 'open',
  MADANG_AUTH__STRONG_PASSWORDS: 'false',
  MADANG_SAFETY__PRIVATE_PREVIEWS: 'true',
};

/**
 * The `tests` that fail, and the places in the `examples` of the API reference that differ. `says` matches the failure, and
 * an entry that no longer does fails too. A new entry needs a corrected wrong result or a closed hole as `why`.
 */
export const FAILING = {
  tests: {
    ...Object.fromEntries(
      [
        'a reset link comes by STARTTLS, with no words of the user before it',
        'a reset link that was refused holds no other back, and a 451 is tried again',
        ...['offers no STARTTLS', 'has a certificate of an unknown authority', 'refuses the password'].map(
          (fault) => `a server that ${fault} gets no mail, which is logged and counted`,
        ),
      ].map((name) => [
        name,
        {
          says: /\d (sent|failed)/,
          why: 'It ends by reading the metrics of a published server, as a stranger behind a bare proxy could.',
        },
      ]),
    ),
    'a client of openapi-typescript signs up, sends a picture, reads history and hears by polling': {
      says: /chat\.mts\(55,21\): error TS2345/,
      why: 'It generates its types again. Events and pushes are no unions now, since other generators lost routes over them. The changelog has the step.',
    },
  },
  examples: Object.fromEntries(
    ['tune.configured.fixed', 'tunables.configured.fixed', 'set_community.configured.fixed', 'remove_logo.fixed'].map(
      (place) => [
        place,
        {
          says: /is \["sign_up","web_previews","strong_passwords"\]/,
          why: 'The steps that keep two closed holes open are settings, and so are listed.',
        },
      ],
    ),
  ),
};
