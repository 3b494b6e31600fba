//! The age of the oldest work of each background job, as one metric with the label `backlog`.

use std::fmt;

use madang_service::service::Service;
use prometheus_client::collector::Collector;
use prometheus_client::encoding::DescriptorEncoder;
use prometheus_client::metrics::MetricType;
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
        Ok(())
    }
}

impl fmt::Debug for BacklogMetric {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(NAME)
    }
}
