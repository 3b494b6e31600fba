//! Jun only follows pushes and cursors: for each violation a record that has it, and those nearby that have none.

use madang_tests::record::{ClientResume, Door, Told};

use super::story::{ROOM, Story, log_of};

fn welcomed(resume: Option<ClientResume>, cursor: &[u64]) -> Told {
    Told::Welcomed { door: Door::LongPoll, resume, cursor: cursor.to_vec() }
}

impl Story {
    /// Jun has connected without a cursor.
    fn followed(letters: &str) -> Self {
        Self::with_log(&log_of(letters)).told("jun", welcomed(None, &[5, 5]))
    }

    fn answered(self, resume: ClientResume) -> Self {
        self.told("jun", welcomed(Some(resume), &[5, 5]))
    }

    fn ok(self) -> Self {
        self.answered(ClientResume::Ok)
    }

    fn added(self, last_seq: u64) -> Self {
        self.told("jun", Told::RoomAdded { room: ROOM, last_seq })
    }

    /// Jun has heard seq 2, and was away while 3 and 4 were said.
    fn away(letters: &str) -> Self {
        Self::followed(letters).said(&[2]).pushed(&[2]).parts("jun").said(&[3, 4])
    }
}

#[test]
fn a_resume_that_brings_all_is_clean_also_if_some_comes_again() {
    Story::away("jmmm").pushed(&[3, 4]).ok().is_clean();
    let story = Story::away("jmmm").pushed(&[2, 3, 4]).ok();
    story.is_clean();
    assert_eq!(Vec::from_iter(story.verdict().coverage.resumes), [((Door::LongPoll, ClientResume::Ok), 1)]);
}

#[test]
fn ok_without_all_is_found_once_even_if_the_rest_comes_later() {
    let story = Story::away("jmmm").pushed(&[3]).ok().pushed(&[4]);
    story.is_found(&["jun", "long poll", "ok without seq 4 to 4"]);
}

#[test]
fn what_is_acknowledged_after_the_connect_was_sent_may_come_after_its_answer() {
    let answer = welcomed(Some(ClientResume::Ok), &[5, 5]);
    Story::away("jmmm").pushed(&[3]).told_after("jun", 2, answer).pushed(&[4]).is_clean();
}

#[test]
fn pushes_of_a_connection_without_an_answer_count_for_nothing() {
    Story::away("jmmm").pushed(&[4]).parts("jun").pushed(&[3, 4]).ok().is_clean();
    Story::away("jmmm").pushed(&[3, 4]).parts("jun").ok().is_found(&["ok without seq 3 to 4"]);
}

#[test]
fn a_hole_and_a_repeat_in_the_pushes_are_found() {
    Story::away("jmmm").pushed(&[4]).ok().is_found(&["heard seq 4", "nothing from seq 3"]);
    Story::followed("jmmm").said(&[2, 3, 4]).pushed(&[2, 4]).is_found(&["nothing from seq 3"]);
    Story::followed("jmm").said(&[2, 3]).pushed(&[2, 3, 3]).is_found(&["seq 3 again"]);
}

#[test]
fn after_limited_and_reset_only_what_is_written_later_is_owed() {
    for resume in [ClientResume::Limited, ClientResume::Reset] {
        Story::away("jmmmm").pushed(&[4]).answered(resume).said(&[5]).pushed(&[5]).is_clean();
        let story = Story::away("jmmmmm").answered(resume).said(&[5, 6]).pushed(&[6]);
        story.is_found(&["nothing from seq 5"]);
    }
}

#[test]
fn nothing_is_owed_of_a_room_that_is_shed() {
    Story::away("jmmm").told("jun", Told::Shed { room: ROOM }).ok().is_clean();
}

#[test]
fn a_room_that_is_added_owes_all_behind_the_entering() {
    let entered = || Story::followed("mjmm").parts("jun").said(&[1, 3, 4]);
    entered().added(4).pushed(&[3, 4]).ok().is_clean();
    entered().added(4).ok().is_found(&["ok without seq 3 to 4", "entered at seq 2"]);
    // The room has not reached Jun's list yet.
    entered().ok().added(4).pushed(&[3, 4]).is_clean();
    entered().ok().added(3).pushed(&[4]).is_found(&["nothing from seq 3"]);
}

#[test]
fn the_first_message_of_a_direct_room_is_owed_to_the_other_user() {
    let opened = Told::OpenedDirect { room: ROOM, with: "jun".to_owned() };
    let story = Story::followed("mm").told("minji", opened).parts("jun").said(&[1, 2]);
    story.added(2).ok().is_found(&["ok without seq 2 to 2"]);
}

#[test]
fn of_a_stay_that_ended_in_a_break_nothing_is_owed_but_of_the_next_all() {
    Story::away("jmmmb").ok().is_clean();
    Story::away("jmmmbjmm").said(&[7, 8]).added(8).pushed(&[7, 8]).ok().is_clean();
    Story::away("jmmmbjmm").said(&[7, 8]).added(7).ok().pushed(&[8]).is_found(&["nothing from seq 7"]);
    // This one ended after the answer.
    Story::away("jmmmmb").ok().said(&[5]).is_found(&["ok without seq 3 to 4"]);
}

#[test]
fn a_stay_that_has_ended_may_lack_its_end_but_has_no_hole() {
    Story::away("jmmmb").ok().pushed(&[3]).is_clean();
    Story::away("jmmmb").ok().pushed(&[3, 4, 5]).is_clean();
    Story::away("jmmmb").ok().pushed(&[5]).is_found(&["heard seq 5", "nothing from seq 3"]);
}

#[test]
fn a_last_message_that_never_comes_is_found() {
    let awaited = || Told::Awaited { room: ROOM, seq: 2 };
    Story::followed("jm").said(&[2]).pushed(&[2]).told("jun", awaited()).is_clean();
    Story::followed("jm").said(&[2]).told("jun", awaited()).is_found(&["nothing beyond seq 1"]);
}

#[test]
fn a_cursor_that_goes_back_in_one_shard_is_found() {
    let pushed = |cursor: &[u64]| Story::followed("j").told("jun", Told::Cursor(cursor.to_vec()));
    pushed(&[5, 9]).is_clean();
    pushed(&[9, 4]).is_found(&["jun", "at 4 in shard 1, after 5"]);
    pushed(&[6, 5]).parts("jun").ok().is_found(&["at 5 in shard 0, after 6"]);
    pushed(&[6, 5]).parts("jun").answered(ClientResume::Limited).is_clean();
}

#[test]
fn a_shorter_cursor_has_the_position_of_the_parent_in_each_new_shard() {
    let cursor = |positions: &[u64]| Told::Cursor(positions.to_vec());
    let pushed = |positions: &[u64]| Story::followed("j").grown_from(2).told("jun", cursor(positions));
    // Shards 2 and 4 are split off shard 0, 3 and 5 off shard 1, and 6 off shard 2.
    pushed(&[5, 7]).told("jun", cursor(&[5, 7, 5, 7, 5, 7, 5])).is_clean();
    pushed(&[5, 7]).told("jun", cursor(&[9, 9, 9, 6])).is_found(&["at 6 in shard 3, after 7"]);
    pushed(&[5, 5, 8]).told("jun", cursor(&[5, 5, 8, 5, 5, 5, 7])).is_found(&["at 7 in shard 6, after 8"]);
    pushed(&[5, 5, 8]).told("jun", cursor(&[8, 5])).is_clean();
    pushed(&[5, 5, 8]).told("jun", cursor(&[7, 5])).is_found(&["at 7 in shard 2, after 8"]);
}

#[test]
fn a_room_that_the_cursor_covers_is_not_added_again() {
    let known = || Story::followed("j").added(1).parts("jun");
    // The cursor of the connection that told of it may be older.
    known().added(1).ok().is_clean();
    known().ok().parts("jun").added(1).ok().is_found(&["room_added", "known since 2.000000 s"]);
}

#[test]
fn what_is_much_older_than_the_cursor_does_not_come_again() {
    let resumed = |seconds| Story::away("jmmm").waits(seconds).pushed(&[3, 4]).ok().parts("jun");
    resumed(0).pushed(&[3, 4]).ok().is_clean();
    resumed(6).pushed(&[3, 4]).ok().is_found(&["pushed seq 3", "before its cursor"]);
    let anew = |seconds| Story::away("jmmm").waits(seconds).answered(ClientResume::Limited).parts("jun");
    anew(6).pushed(&[3, 4]).ok().is_clean();
    anew(16).pushed(&[3, 4]).ok().is_found(&["pushed seq 3", "before its cursor"]);
    anew(16).with_outage(18).pushed(&[3, 4]).ok().is_clean();
    anew(24).with_outage(18).pushed(&[3, 4]).ok().is_found(&["pushed seq 3", "before its cursor"]);
    resumed(6).with_outage(18).pushed(&[3, 4]).ok().is_found(&["pushed seq 3", "before its cursor"]);
}
