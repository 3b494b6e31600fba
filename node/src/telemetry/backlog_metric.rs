//! The age of the oldest work of each background job, as one metric with the label `backlog`, and the progress of jobs.
//! Their label is `name`, because Prometheus sets `job` itself.

use std::fmt;

use madang_cluster::JobReports;
use madang_service::service::Service;
use prometheus_client::collector::Collector;
use prometheus_client::encoding::{DescriptorEncoder, EncodeMetric};
use prometheus_client::metrics::MetricType;
use prometheus_client::metrics::counter::ConstCounter;
use prometheus_client::registry::Unit;

const NAME: &str = "backlog_age";
const HELP: &str = "Age of the oldest work that waits on this node; 0: nothing waits";

pub(super) struct BacklogMetric(pub(super) Service);

impl Collector for BacklogMetric {
    fn encode(&self, mut encoder: DescriptorEncoder) -> Result<(), fmt::Error> {
        let unit = Unit::Seconds;
        let mut metric = encoder.encode_descriptor(NAME, HELP, Some(&unit), MetricType::Gauge)?;
        for (name, age_ms) in self.0.backlog_ages() {
            let (labels, age_s) = ([("backlog", name.as_str())], age_ms / 1_000);
            metric.encode_family(&labels)?.encode_gauge(&age_s)?;
        }
        encode_jobs(&self.0.job_reports(), &mut encoder)
    }
}

fn encode_jobs(jobs: &JobReports, encoder: &mut DescriptorEncoder) -> Result<(), fmt::Error> {
    let (help, unit) = ("Bytes that a background job has read, written or sent on this node", Unit::Bytes);
    let mut metric = encoder.encode_descriptor("job", help, Some(&unit), MetricType::Counter)?;
    for (name, job) in jobs {
        ConstCounter::new(job.bytes).encode(metric.encode_family(&[("name", name.as_str())])?)?;
    }
    let help = "Runs of a background job that are in progress on this node";
    let mut metric = encoder.encode_descriptor("job_running", help, None, MetricType::Gauge)?;
    for (name, job) in jobs {
        metric.encode_family(&[("name", name.as_str())])?.encode_gauge(&job.running)?;
    }
    let help = "How far the runs of a background job are, from 0 to 1; also 0 if there is none, or its size is unknown";
    let mut metric = encoder.encode_descriptor("job_progress_ratio", help, None, MetricType::Gauge)?;
    for (name, job) in jobs {
        metric.encode_family(&[("name", name.as_str())])?.encode_gauge(&job.ratio().unwrap_or(0.0))?;
    }
    Ok(())
}

impl fmt::Debug for BacklogMetric {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(NAME)
    }
}
