//! `GET /v1/cluster/rooms`: the busiest rooms, and which of them are hot. For operators, like `GET
//! /v1/cluster`.

use actix_web::http::header;
use actix_web::{HttpRequest, HttpResponse, web};
use madang_actors::room::hot_rooms::{HotRoom, HotRooms};
use madang_actors::session::shed::ShedClass;
use madang_protocol::ApiError;
use madang_protocol::rooms::role::RoomKind;
use serde::Serialize;
use utoipa::ToSchema;

use super::state::HttpState;
use super::{operator_access, problem};

/// How many rooms are shown by default.
pub const SHOWN: usize = 20;
/// The highest number of rooms that may be requested.
pub const SHOWN_MAX: usize = 100;

/// The busiest rooms of the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct RoomsReport {
    /// Hot rooms first, then by how close they are to the limits.
    pub rooms: Vec<RoomReport>,
    /// Nodes that did not answer in time. Their requests are missing in the figures.
    pub silent: Vec<u64>,
}

/// One room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct RoomReport {
    /// The room's id.
    pub room: String,
    /// Direct, group or open; `null`: unknown at the moment.
    pub kind: Option<RoomKind>,
    /// How many members have joined; `null`: unknown at the moment.
    pub members: Option<u64>,
    /// The node that leads the room's shard; `null`: there is no leader at the moment.
    pub leader: Option<u64>,
    /// Requests to send or change messages, per second. This and the next two figures also count refused
    /// requests.
    pub sends_per_s: u32,
    /// Requests for pages of history, per second.
    pub fetches_per_s: u32,
    /// Requests to join, per second.
    pub joins_per_s: u32,
    /// How long the room has been hot; `null`: it is not hot.
    pub hot_for_ms: Option<u64>,
    /// Deliveries per second on all nodes together if nothing were shed. A delivery is one event for one
    /// listener.
    pub deliveries_per_s: u64,
    /// The highest level of load shedding that any node applies to the room; `null`: nothing is shed.
    pub shed: Option<&'static str>,
}

impl From<HotRooms> for RoomsReport {
    fn from(HotRooms { rooms, silent }: HotRooms) -> Self {
        Self { rooms: rooms.into_iter().map(RoomReport::from).collect(), silent }
    }
}

impl From<HotRoom> for RoomReport {
    fn from(room: HotRoom) -> Self {
        Self {
            room: room.room.to_string(),
            kind: room.kind.map(RoomKind::from),
            members: room.members,
            leader: room.leader,
            sends_per_s: room.sends_per_s,
            fetches_per_s: room.fetches_per_s,
            joins_per_s: room.joins_per_s,
            hot_for_ms: room.hot_for_ms,
            deliveries_per_s: room.deliveries_per_s,
            shed: room.level.map(ShedClass::name),
        }
    }
}

pub(super) fn routes(config: &mut web::ServiceConfig) {
    config.service(web::resource("/v1/cluster/rooms").route(web::get().to(rooms)));
}

async fn rooms(request: HttpRequest, state: web::Data<HttpState>) -> HttpResponse {
    if let Err(stranger) = operator_access::check_read_access(&request, &state) {
        return problem::answer(stranger);
    }
    match limit(request.query_string()) {
        Ok(limit) => HttpResponse::Ok()
            .insert_header((header::CACHE_CONTROL, "no-store"))
            .json(RoomsReport::from(state.cluster.source.rooms(limit).await)),
        Err(wrong) => problem::answer(wrong),
    }
}

/// The number of rooms that the query asks for.
fn limit(query: &str) -> Result<usize, ApiError> {
    let said = form_urlencoded::parse(query.as_bytes()).find(|(name, _)| name == "limit");
    let Some((_, said)) = said else { return Ok(SHOWN) };
    match said.parse() {
        Ok(limit) if (1..=SHOWN_MAX).contains(&limit) => Ok(limit),
        _ => Err(ApiError::bad_request(format!("field `limit`: a number from 1 to {SHOWN_MAX}"))),
    }
}
