//! `madang remove`: removes a node that is dead for good.

use std::io::IsTerminal;

use anyhow::bail;
use madang_cluster::{NodeView, Overview};

use super::contact::ContactFlags;
use super::{refuse_gateway, wait};
use crate::cli::confirmation::is_yes;
use crate::cli::output::{CommandEnd, note, print};
use crate::plural::counted;

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct RemoveArgs {
    /// Id of the node
    #[arg(value_name = "NODE")]
    id: u64,

    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,

    #[command(flatten)]
    contact: ContactFlags,
}

pub(in crate::cli) fn run(args: RemoveArgs) -> anyhow::Result<CommandEnd> {
    refuse_gateway(args.id)?;
    let mut contact = args.contact.open()?;
    let overview = wait(async { Ok(contact.overview().await?) })?;
    let Some(node) = overview.nodes.iter().find(|node| node.node == args.id) else {
        bail!("the cluster has no node {}; `madang status` shows those it has", args.id);
    };
    if node.reachable && (args.yes || !std::io::stdin().is_terminal()) {
        note(&format!(
            "node {0} at {1} is alive: removing it loses any data that no other node has. `madang leave {0}` moves \
             everything away first\n",
            args.id, node.peer
        ));
    }
    if let Some(warning) = unfound_files(node, &overview) {
        note(&warning);
    }
    if !args.yes {
        if !std::io::stdin().is_terminal() {
            bail!(
                "there is no terminal to confirm on: add `--yes` to remove node {} at {} without being asked",
                args.id,
                node.peer
            );
        }
        print(&confirmation_text(node, &overview))?;
        if !is_yes()? {
            print("Nothing was done.\n")?;
            return Ok(CommandEnd::Unhealthy);
        }
    }
    wait(async { Ok(contact.remove(args.id).await?) })?;
    print(&format!(
        "node {} is removed. Its shards get new replicas if there are enough nodes: `madang status --watch` shows \
         them.\n",
        args.id
    ))?;
    Ok(CommandEnd::Done)
}

/// A dead node is removed even if it may have the only copy of some files. Its folder keeps them.
fn unfound_files(node: &NodeView, overview: &Overview) -> Option<String> {
    let files = overview.health.as_ref()?.storage.as_ref()?.unfound_files;
    (files > 0 && !node.reachable).then(|| {
        let files = counted(files, "uploaded file is", "uploaded files are");
        format!(
            "{files} on no running node. If the disk of node {} can still be read, copy its \
             `files/complete` into the data folder of another node\n",
            node.node
        )
    })
}

/// The confirmation question: it explains the consequences and the alternative.
fn confirmation_text(node: &NodeView, overview: &Overview) -> String {
    let NodeView { node: id, state, reachable, votes, peer, .. } = node;
    let (nodes, wanted) = (overview.nodes.len().saturating_sub(1), usize::from(overview.replication));
    let votes = counted(votes, "replica is", "replicas are");
    let mut text = format!(
        "Removing node {id} at {peer} ({state}) is permanent: its {votes} rebuilt from the data on the \
         other nodes,\nand its data folder can never join again; a machine at its address joins as a new node, with \
         an empty folder.\n"
    );
    if *reachable {
        text.push_str(&format!(
            "The node is alive. `madang leave {id}` moves everything away first, and is the better way.\n"
        ));
    }
    if nodes < wanted {
        let stay = counted(nodes, "node stays", "nodes stay");
        text.push_str(&format!(
            "{stay}; with fewer than {wanted} each shard has fewer replicas until another node joins.\n"
        ));
    }
    text.push_str(&format!("Remove node {id}? [y/N] "));
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::operator::example;

    #[test]
    fn the_question_says_what_will_happen() {
        let mut overview = example::three_nodes();
        let text = confirmation_text(&overview.nodes[2], &overview);
        for part in ["its 3 replicas are rebuilt", "`madang leave 3`", "2 nodes stay; with fewer than 3"] {
            assert!(text.contains(part), "{text}");
        }
        overview.nodes[2].reachable = false;
        assert!(!confirmation_text(&overview.nodes[2], &overview).contains("leave"));
    }
}
