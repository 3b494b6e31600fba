// A real control plane with made-up machines. In the place of kubelets and a storage driver, a loop calls placed pods
// ready, ends deleted ones, and gives each claim a volume that cannot leave its zone.

import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { after } from '../../browser/harness.mjs';
import { eventually, LOOK_EVERY_MS, needsPrograms, scratchFolder, shell, start, ZONE } from './tools.mjs';

const SERVER = 'https://127.0.0.1:6443';
const ETCD = 'http://127.0.0.1:2379';
const TOKEN = randomUUID();
const CONTROLLERS =
  'statefulset,deployment,replicaset,job,garbagecollector,serviceaccount,persistentvolume-binder,pvc-protection';

let cwd;
let isRunning = true;
after(() => {
  isRunning = false;
});

/** Resolves with null if the object is missing, or if a controller has changed it first. */
async function api(method, path, body) {
  const headers = { authorization: `Bearer ${TOKEN}`, 'content-type': 'application/json' };
  const options = { method, headers, ca: readFileSync(join(cwd, 'tls.crt')) };
  const sent = body ? JSON.stringify(body) : '';
  headers['content-length'] = Buffer.byteLength(sent);
  const response = await new Promise((resolve, reject) =>
    request(new URL(path, `${SERVER}/api/v1/`), options, resolve)
      .on('error', reject)
      .end(sent),
  );
  const said = await text(response);
  if ([404, 409].includes(response.statusCode)) return null;
  if (response.statusCode >= 300) throw new Error(`${method} ${path}: ${said}`);
  return said === 'ok' || JSON.parse(said);
}

const list = async (path) => (await api('GET', path)).items;

function kubeconfig(namespace) {
  const config = {
    clusters: [{ name: 'test', cluster: { server: SERVER, 'certificate-authority': 'tls.crt' } }],
    users: [{ name: 'test', user: { token: TOKEN } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test', namespace } }],
    'current-context': 'test',
  };
  const path = join(cwd, `${namespace}.json`);
  writeFileSync(path, JSON.stringify(config), { mode: 0o600 });
  return path;
}

export async function startControlPlane() {
  needsPrograms('etcd', 'kube-apiserver', 'kubectl', 'helm');
  cwd = scratchFolder();
  const serve = (name, flags) => start(name, [name, ...flags.split(/\s+/)], { cwd });
  await shell(
    `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.crt -subj /CN=test \
       -addext subjectAltName=IP:127.0.0.1
     echo ${TOKEN},admin,admin,system:masters > tokens`,
    { cwd },
  );
  serve(
    'etcd',
    `--listen-client-urls=${ETCD} --advertise-client-urls=${ETCD} --listen-peer-urls=http://127.0.0.1:2380`,
  );
  serve(
    'kube-apiserver',
    `--etcd-servers=${ETCD} --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none
     --tls-cert-file=tls.crt --tls-private-key-file=tls.key --token-auth-file=tokens --service-account-issuer=test
     --service-account-key-file=tls.crt --service-account-signing-key-file=tls.key --service-cluster-ip-range=10.0.0.0/16
     --enable-admission-plugins=PodNodeSelector --disable-admission-plugins=TaintNodesByCondition
     --feature-gates=PodTopologyLabelsAdmission=true`,
  );
  await eventually('the API server', () => api('GET', '/readyz').catch(() => false));
  const flags = `--kubeconfig=${kubeconfig('default')} --leader-elect=false --secure-port=0`;
  serve('kube-scheduler', flags);
  serve(
    'kube-controller-manager',
    `${flags} --kube-api-qps=200 --pvclaimbinder-sync-period=2s --controllers=${CONTROLLERS}`,
  );
  await api('POST', '/apis/storage.k8s.io/v1/storageclasses', {
    metadata: { name: 'zonal', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
    provisioner: 'example.org/disks',
    volumeBindingMode: 'WaitForFirstConsumer',
    allowVolumeExpansion: true,
  });
  void (async () => {
    for (; isRunning; await sleep(LOOK_EVERY_MS)) await Promise.all([runPods(), provideVolumes()]);
  })().catch((error) => isRunning && Promise.reject(error));
}

async function runPods() {
  for (const pod of await list('pods')) {
    const { namespace, name, uid, deletionTimestamp } = pod.metadata;
    const path = `namespaces/${namespace}/pods/${name}`;
    if (deletionTimestamp) await api('DELETE', path, { gracePeriodSeconds: 0, preconditions: { uid } });
    else if (pod.spec.nodeName && pod.status.phase === 'Pending') {
      // Ready for longer than minReadySeconds.
      const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: new Date(Date.now() - 60_000) }];
      await api('PUT', `${path}/status`, { ...pod, status: { ...pod.status, phase: 'Running', conditions } });
    }
  }
}

async function provideVolumes() {
  for (const { metadata, spec } of await list('persistentvolumeclaims')) {
    const { namespace, name, uid, annotations } = metadata;
    const machine = annotations?.['volume.kubernetes.io/selected-node'];
    if (!machine || spec.volumeName) continue;
    const zone = (await api('GET', `nodes/${machine}`)).metadata.labels[ZONE];
    const nodeSelectorTerms = [{ matchExpressions: [{ key: ZONE, operator: 'In', values: [zone] }] }];
    await api('POST', 'persistentvolumes', {
      metadata: { name: uid },
      spec: {
        claimRef: { namespace, name, uid },
        capacity: spec.resources.requests,
        accessModes: spec.accessModes,
        storageClassName: spec.storageClassName,
        csi: { driver: 'disks.example.org', volumeHandle: uid },
        nodeAffinity: zone && { required: { nodeSelectorTerms } },
      },
    });
  }
}

/** Why the scheduler has found no machine for a pod. */
export const refusalOf = (pod) => pod.status.conditions?.find(({ reason }) => reason === 'Unschedulable')?.message;

let sites = 0;

/**
 * A namespace under the policy `restricted`, with machines of its own: one for each letter of `zones`. `-` has no zone,
 * and `!` is tainted like a control plane. Those of zone `a` are larger, so the scheduler likes them best.
 */
export async function newSite(zones) {
  const name = `site-${++sites}`;
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  const annotations = { 'scheduler.alpha.kubernetes.io/node-selector': `site=${name}` };
  await api('POST', 'namespaces', { metadata: { name, labels, annotations } });
  let machines = 0;
  async function addMachine(zone) {
    const host = `${name}-machine-${++machines}`;
    const labels = { site: name, 'kubernetes.io/hostname': host, [ZONE]: zone.match(/\w/)?.[0] };
    const taints = zone === '!' ? [{ key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' }] : [];
    const cores = zone === 'a' ? 64 : 4;
    const capacity = { cpu: cores, memory: `${cores * 2}Gi`, pods: 110 };
    await api('POST', 'nodes', { metadata: { name: host, labels }, spec: { taints }, status: { capacity } });
  }
  for (const zone of zones) await addMachine(zone);
  await eventually('the controllers', () => api('GET', `namespaces/${name}/serviceaccounts/default`));
  const env = { HOME: cwd, KUBECONFIG: kubeconfig(name) };
  const own = (path) => list(`namespaces/${name}/${path}`);
  const isDecided = (pod) => !pod.metadata.deletionTimestamp && (pod.status.phase === 'Running' || refusalOf(pod));
  return {
    name,
    addMachine,
    list: own,
    run: (script, input) => shell(script, { cwd, env, input }),
    /** Waits for this many pods, each running or refused by the scheduler, of which `holds` is true. */
    pods: (count, { app = 'madang', holds = () => true } = {}) =>
      eventually(`${count} pods of ${app} on ${zones}`, async () => {
        const pods = await own(`pods?labelSelector=app=${app}`);
        return pods.length === count && pods.every(isDecided) && holds(pods) && pods;
      }),
  };
}
