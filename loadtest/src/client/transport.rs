//! Opens WebSockets and sends HTTP requests: over TCP, or over the sockets of the simulator.

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;

use hyper::header::{HOST, HeaderValue};
use hyper_util::rt::TokioIo;
use madang_system::Socket;
use reqwest::{Body, RequestBuilder, Response};
use tokio::net::{TcpSocket, lookup_host};
use tokio_tungstenite::tungstenite::Error as WsError;
use tokio_tungstenite::tungstenite::handshake::client::Request;
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;
use tokio_tungstenite::{Connector, MaybeTlsStream, WebSocketStream};

use super::error::ClientError;
use super::trust;

/// An open WebSocket.
pub(crate) type ClientSocket = WebSocketStream<MaybeTlsStream<Socket>>;

/// Connects, from the address `source` if there is one, and upgrades. The caller limits the time.
pub(super) async fn open_websocket(
    request: Request,
    config: Option<WebSocketConfig>,
    source: Option<Ipv4Addr>,
) -> Result<ClientSocket, ClientError> {
    let uri = request.uri();
    let (connector, usual_port) = if uri.scheme_str() == Some("wss") {
        (Some(Connector::Rustls(trust::tls()?)), 443)
    } else {
        (None, 80)
    };
    let address = format!("{}:{}", uri.host().unwrap_or_default(), uri.port_u16().unwrap_or(usual_port));
    let opened = async {
        let socket = match source {
            Some(source) => connect_from(source, &address).await,
            None => Socket::connect(&address).await,
        };
        let socket = socket.map_err(WsError::Io)?;
        tokio_tungstenite::client_async_tls_with_config(request, socket, config, connector).await
    };
    opened.await.map(|(socket, _)| socket).map_err(|error| super::connection::unreachable_because(&error))
}

async fn connect_from(source: Ipv4Addr, address: &str) -> io::Result<Socket> {
    let target = lookup_host(address).await?.find(SocketAddr::is_ipv4);
    let target = target.ok_or_else(|| io::Error::other(format!("{address} has no IPv4 address")))?;
    let socket = TcpSocket::new_v4()?;
    let bound = socket.bind(SocketAddr::from((source, 0)));
    bound.map_err(|error| io::Error::other(format!("cannot connect from {source}: {error}")))?;
    Ok(socket.connect(target).await?.into())
}

/// Sends a request; the body of the response is still to be read.
pub(super) async fn send(request: RequestBuilder) -> Result<Response, ClientError> {
    if madang_system::is_simulated() {
        let sent = send_over_socket(request).await;
        return sent.map_err(|error| ClientError::Unreachable(format!("{error:#}")));
    }
    request.send().await.map_err(|error| super::http::unreachable_because(&error))
}

/// reqwest takes no sockets but its own. Each request has its own connection, which ends at the request's time limit.
async fn send_over_socket(request: RequestBuilder) -> anyhow::Result<Response> {
    let request = request.build()?;
    let deadline =
        tokio::time::Instant::now() + request.timeout().copied().unwrap_or(Duration::from_secs(3_600));
    let address = request.url().authority().to_owned();
    let mut request = hyper::Request::<Body>::try_from(request)?;
    request.headers_mut().insert(HOST, HeaderValue::from_str(&address)?);
    *request.uri_mut() = request.uri().path_and_query().map_or("/", |path| path.as_str()).parse()?;
    let socket = tokio::time::timeout_at(deadline, Socket::connect(&address)).await??;
    let (mut sender, connection) = hyper::client::conn::http1::handshake(TokioIo::new(socket)).await?;
    tokio::spawn(tokio::time::timeout_at(deadline, connection));
    Ok(sender.send_request(request).await?.map(Body::wrap).into())
}
