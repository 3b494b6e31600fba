//! Promise: what devices are pushed is enough. A day of four people and five devices on three nodes, one of
//! which dies at noon; in the evening every device shows what a fresh one reads from any node.

mod cast;
mod evening;
mod messages;
mod moderation;
mod morning;
mod night;
mod noon;

use cast::Cast;

#[tokio::test(flavor = "multi_thread")]
async fn every_device_ends_the_day_with_what_a_fresh_one_reads_from_any_node() {
    let mut cast = Cast::open().await;

    morning::people_meet(&mut cast).await;
    let book = morning::a_room_is_made(&cast).await;
    morning::everything_is_said(&cast, &book).await;
    cast.is_level("in the morning").await;

    let said = messages::things_are_said_differently(&cast, &book).await;
    messages::things_are_marked(&cast, &book, &said).await;
    cast.is_level("after the talk").await;
    messages::people_are_called_and_read(&cast, &book, &said).await;
    messages::people_are_seen(&cast, &book).await;
    cast.is_level("before noon").await;

    noon::somebody_comes_late(&mut cast, &book).await;
    let lunch = noon::a_device_sleeps(&mut cast, &book, &said).await;
    cast.is_level("at noon").await;
    noon::a_node_dies(&mut cast, &book).await;
    cast.is_level("after noon").await;

    moderation::some_are_quiet(&cast, &book).await;
    moderation::a_fair_opens(&cast).await;
    moderation::a_room_is_handed_over(&cast, &book).await;
    moderation::rooms_close(&cast, &lunch).await;
    cast.is_level("in the afternoon").await;

    evening::somebody_reports(&cast, &book, &said).await;
    evening::words_are_taken_away(&cast, &book).await;
    evening::the_audit_log_has_it_all(&cast).await;
    evening::people_look_away(&cast, &book).await;
    night::devices_are_known(&mut cast).await;
    cast.is_level("at night").await;
    night::no_push_is_superfluous(&cast);
}
