// The connection to a database of the browser.

export const done = <T>(request: IDBRequest<T>) =>
  new Promise<T>((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });

/** Returns a function that runs some work on the database. `create` makes the stores of a new one. */
export function database(name: string, create: (db: IDBDatabase) => void) {
  let opened: Promise<IDBDatabase> | undefined;

  function open(): Promise<IDBDatabase> {
    const request = indexedDB.open(name, 1);
    request.onupgradeneeded = () => create(request.result);
    const connection = done(request);
    connection
      .then((db) => {
        db.onclose = db.onversionchange = () => drop(connection);
      })
      .catch(() => {});
    return connection;
  }

  function drop(connection: Promise<IDBDatabase>): void {
    if (opened === connection) opened = undefined;
    connection.then((db) => db.close()).catch(() => {});
  }

  async function once<T>(work: (db: IDBDatabase) => Promise<T>): Promise<T> {
    opened ??= open();
    const connection = opened;
    try {
      return await work(await connection);
    } catch (error) {
      drop(connection);
      throw error;
    }
  }

  // Safari cuts the connection of a page in the background. All that uses it fails then, until it is opened again.
  return <T>(work: (db: IDBDatabase) => Promise<T>) => once(work).catch(() => once(work));
}
