//! The machine in front of a model of a server, in simulated time.

use std::collections::VecDeque;
use std::time::Duration;

use madang_protocol::Operation;
use madang_protocol::operation::Priority;
use tokio::time::Instant;

use super::machine::{
    AdmissionMachine, AdmissionRequest, IN_FLIGHT_TARGET, Processors, RETRY_AFTER_MAX, RETRY_AFTER_MIN,
    RequestDemand, WAITING_MAX, WINDOW_MIN,
};
use super::starvation::Starvation;
use super::throttle::RATE_MIN;

/// What the model's processor does in a millisecond, in sends.
const CAPACITY: u32 = 4;
const SECONDS: u64 = 20;

/// So many requests in each millisecond until `until_ms`, from so many users.
#[derive(Clone, Copy)]
struct Load {
    operation: Operation,
    per_ms: u64,
    users: u64,
    until_ms: u64,
}

#[derive(Debug, Default, Clone, Copy)]
struct Counts {
    served: u64,
    refused: u64,
    slowest_ms: u128,
    refused_at_once: u64,
}

fn load(operation: Operation, per_ms: u64) -> Load {
    Load { operation, per_ms, users: 3_000, until_ms: SECONDS * 1_000 }
}

fn busy() -> Processors {
    Processors::Busy { idle_leaders: [].into() }
}

fn send(leader: u64, arrived: Instant) -> AdmissionRequest<()> {
    AdmissionRequest {
        demand: RequestDemand::of(Operation::Send),
        user: 0,
        leader: Some(leader),
        arrived,
        reply: (),
    }
}

/// Each request waits for the processor, and then `disk_ms` for the disk.
fn run<const N: usize>(loads: [Load; N], disk_ms: u64) -> [Counts; N] {
    let zero = Instant::now();
    let (mut machine, mut counts) = (AdmissionMachine::<usize>::new(zero), [Counts::default(); N]);
    let (mut processor, mut disk, mut credit, mut busy_ms) = (VecDeque::new(), VecDeque::new(), 0, 0);
    for ms in 0..(SECONDS + 10) * 1_000 {
        let (now, mut verdicts) = (zero + Duration::from_millis(ms), Vec::new());
        for (reply, load) in loads.iter().enumerate().filter(|(_, load)| ms < load.until_ms) {
            for number in ms * load.per_ms..(ms + 1) * load.per_ms {
                let (demand, user) =
                    (RequestDemand::of(load.operation), reply as u64 * 1_000_000 + number % load.users);
                let request = AdmissionRequest { demand, user, leader: None, arrived: now, reply };
                verdicts.extend(machine.on_request(request, now));
            }
        }
        while let Some((_, share)) = disk.pop_front_if(|(at_ms, _)| *at_ms <= ms) {
            verdicts.extend(machine.on_ended(share));
        }
        if ms % 100 == 99 {
            let processors = if std::mem::take(&mut busy_ms) >= 85 { busy() } else { Processors::Free };
            verdicts.extend(machine.on_tick(now, processors));
        }
        for (request, share) in verdicts {
            let counts = &mut counts[request.reply];
            counts.slowest_ms = counts.slowest_ms.max((now - request.arrived).as_millis());
            counts.refused += u64::from(share.is_err());
            counts.refused_at_once += u64::from(share.is_err() && now == request.arrived);
            processor.extend(share.map(|share| (request, share)));
        }
        credit += CAPACITY;
        while let Some((request, share)) =
            processor.pop_front_if(|(request, _)| request.demand.weight <= credit)
        {
            let counts = &mut counts[request.reply];
            counts.slowest_ms = counts.slowest_ms.max((now - request.arrived).as_millis());
            counts.served += 1;
            credit -= request.demand.weight;
            disk.push_back((ms + disk_ms, share));
        }
        if processor.is_empty() { credit = 0 } else { busy_ms += 1 }
    }
    assert!(machine.is_at_rest());
    for (load, counts) in loads.iter().zip(counts) {
        assert_eq!(counts.served + counts.refused, load.per_ms * load.until_ms, "each gets one verdict");
    }
    counts
}

#[test]
fn at_any_multiple_of_its_capacity_a_node_serves_its_capacity_within_a_second() {
    for times in [2, 4, 10] {
        let [sends] = run([load(Operation::Send, times * 4)], 5);
        assert!(sends.served >= SECONDS * 3_900 && sends.slowest_ms < 1_000, "{times} times: {sends:?}");
        assert!(sends.refused_at_once > sends.refused / 2, "{times} times: {sends:?}");
    }
}

#[test]
fn a_slow_disk_with_a_load_that_fits_is_no_overload() {
    for (per_ms, disk_ms) in [(3, 1), (3, 300), (1, 1_400), (2, 1_400), (1, 5_000)] {
        let [sends] = run([load(Operation::Send, per_ms)], disk_ms);
        assert_eq!(sends.refused, 0, "{per_ms} at {disk_ms} ms");
    }
}

#[test]
fn the_batch_of_one_program_and_a_short_burst_of_many_are_served_in_full() {
    for (per_ms, users) in [(10_000, 1), (2_000, 2_000)] {
        let [sends] = run([Load { operation: Operation::Send, per_ms, users, until_ms: 1 }], 5);
        assert_eq!(sends.refused, 0, "{users} users");
    }
}

#[test]
fn a_flood_of_what_matters_less_refuses_nothing_that_matters_more() {
    use Operation::{Ban, Connect, History, Logout, Rooms, Search, Send, Typing};
    for (less, more) in [
        (Typing, History),
        (Search, History),
        (Rooms, Send),
        (History, Send),
        (Connect, Send),
        (Send, Ban),
        (Send, Logout),
    ] {
        let [flood, others] = run([load(less, 10), load(more, 1)], 5);
        assert!(flood.refused > 0 && others.refused == 0, "{less:?} {flood:?}, {more:?} {others:?}");
    }
    assert_eq!((Typing.priority(), Search.priority()), (Priority::Typing, Priority::List));
}

#[test]
fn heavy_users_give_way_to_light_ones() {
    let [heavy, light] = run([Load { users: 100, ..load(Operation::Send, 10) }, load(Operation::Send, 1)], 5);
    assert!(heavy.refused > 0 && light.refused == 0, "{heavy:?} {light:?}");
}

#[test]
fn the_queue_has_a_limit_and_requests_for_an_idle_leader_pass_it() {
    let now = Instant::now();
    let mut machine = AdmissionMachine::new(now);
    machine.on_tick(now, Processors::Busy { idle_leaders: [2].into() });
    let verdicts =
        (0..WINDOW_MIN as usize + WAITING_MAX + 1).filter_map(|_| machine.on_request(send(1, now), now));
    assert_eq!(verdicts.filter(|(_, share)| share.is_err()).count(), 1);
    assert!(matches!(machine.on_request(send(2, now), now), Some((_, Ok(_)))));
}

#[test]
fn requests_that_never_end_do_not_keep_the_window() {
    let now = Instant::now();
    let mut machine = AdmissionMachine::new(now);
    let stuck: Vec<_> =
        (0..=WINDOW_MIN).filter_map(|_| machine.on_request(send(1, now), now)?.1.ok()).collect();
    assert!(machine.on_tick(now + Duration::from_secs(1), busy()).is_empty());
    assert!(matches!(machine.on_tick(now + Duration::from_secs(2), busy())[..], [(_, Ok(_))]));
    stuck.into_iter().for_each(|share| drop(machine.on_ended(share)));
    let free = std::iter::from_fn(|| machine.try_begin(RequestDemand::of(Operation::Send))).count();
    assert_eq!(free, WINDOW_MIN as usize - 1);
}

#[test]
fn retries_are_lined_up_at_the_pace_of_the_node() {
    let now = Instant::now();
    // It begins with the assumption that the smallest window fits.
    let per_second = WINDOW_MIN as usize * 1_000 / IN_FLIGHT_TARGET.as_millis() as usize;
    let mut machine = AdmissionMachine::new(now);
    let refusals = std::iter::repeat_with(|| machine.on_request(send(1, now), now));
    let waits: Vec<_> = refusals.filter_map(|verdict| verdict?.1.err()).take(14 * per_second).collect();
    assert!(waits.iter().all(|wait| (RETRY_AFTER_MIN..=RETRY_AFTER_MAX).contains(wait)));
    assert!(waits[..7 * per_second].is_sorted(), "who was refused first retries first");
    for second in 1..8 {
        let retries = waits.iter().filter(|wait| wait.as_secs() == second).count();
        assert!(retries.abs_diff(2 * per_second) <= 10, "{retries} in second {second}");
    }
}

/// Offers 1,000 sends a second to a leader, each of which ends at once. `starvation` gets the number that began in the last
/// second. Returns that number for each second.
fn begun_each_second(seconds: u64, leader: u64, mut starvation: impl FnMut(u64) -> Starvation) -> Vec<u64> {
    let zero = Instant::now();
    let mut machine = AdmissionMachine::new(zero);
    let mut begun = vec![0];
    for ms in 1..=seconds * 1_000 {
        let now = zero + Duration::from_millis(ms);
        let mut verdicts = Vec::from_iter(machine.on_request(send(leader, now), now));
        if ms % 100 == 0 {
            verdicts.extend(machine.on_tick(now, Processors::Free));
        }
        while let Some((request, share)) = verdicts.pop() {
            assert!(now - request.arrived <= Duration::from_millis(250), "no request waits long");
            let Ok(share) = share else { continue };
            *begun.last_mut().unwrap() += 1;
            verdicts.extend(machine.on_ended(share));
        }
        if ms % 1_000 == 0 {
            machine.on_starvation(Duration::from_secs(1), starvation(*begun.last().unwrap()));
            begun.push(0);
        }
    }
    begun.pop();
    begun
}

#[test]
fn requests_give_way_until_the_work_that_follows_from_them_keeps_up() {
    // Each send leaves one piece of work. The processor does 1,600 sends or pieces a second, and sends first.
    let mut waiting = VecDeque::new();
    let mut second = 0;
    let mut lag_max_s = 0;
    let begun = begun_each_second(900, 1, |begun| {
        second += 1;
        waiting.extend((0..begun).map(|_| second));
        waiting.drain(..waiting.len().min(1_600 - usize::try_from(begun).unwrap()));
        let lag_s: u64 = waiting.front().map_or(0, |oldest| second - oldest);
        lag_max_s = lag_max_s.max(lag_s);
        Starvation { lag_ms: (lag_s > 60).then_some(lag_s * 1_000), is_here: true, elsewhere: [].into() }
    });
    assert!(begun[..120].iter().all(|begun| *begun == 1_000), "nothing is refused within the bound");
    assert!(lag_max_s <= 66, "{lag_max_s} s behind");
    assert!(begun[600..].iter().sum::<u64>() / 300 >= 780, "the processor stays in use");
}

#[test]
fn work_that_never_catches_up_leaves_some_requests_and_all_for_other_leaders() {
    let halved = [500, 250, RATE_MIN.into(), 1_000];
    for (leader, is_here, expected) in [(2, false, halved), (3, false, [1_000; 4]), (3, true, halved)] {
        let mut second = 0;
        let begun = begun_each_second(500, leader, |_| {
            second += 1;
            Starvation { lag_ms: (second <= 400).then_some(second), is_here, elsewhere: [2].into() }
        });
        let rates = [110, 230, 399, 499].map(|second| begun[second]);
        assert_eq!(rates, expected, "leader {leader}, here: {is_here}");
    }
}
