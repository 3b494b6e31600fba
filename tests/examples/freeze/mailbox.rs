//! An SMTP server that passes on the texts of the mails that it gets.

use std::io::{self, BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::mpsc::{Receiver, Sender, channel};

use base64::prelude::{BASE64_STANDARD, Engine};
use madang_tests::frozen::FrozenHost;

/// Starts it, and lets the host send its mails there.
pub(crate) fn start(host: &mut FrozenHost) -> Receiver<String> {
    let (listener, (texts, received)) = (TcpListener::bind("127.0.0.1:0").unwrap(), channel());
    host.set("MADANG_MAIL__HOST", "127.0.0.1");
    host.set("MADANG_MAIL__PORT", &listener.local_addr().unwrap().port().to_string());
    host.set("MADANG_MAIL__SECURITY", "none");
    host.set("MADANG_MAIL__FROM", "chat@example.org");
    host.set("MADANG_MAIL__PAGE_URL", "https://chat.example.org");
    std::thread::spawn(move || listener.incoming().try_for_each(|stream| converse(&stream?, &texts)));
    received
}

fn converse(mut stream: &TcpStream, texts: &Sender<String>) -> io::Result<()> {
    let mut lines = BufReader::new(stream).lines().map_while(Result::ok);
    stream.write_all(b"220 localhost\r\n")?;
    while let Some(line) = lines.next() {
        if line == "DATA" {
            stream.write_all(b"354 go on\r\n")?;
            let mail = lines.by_ref().take_while(|line| line != ".");
            let body: String = mail.skip_while(|line| !line.is_empty()).collect();
            texts.send(String::from_utf8(BASE64_STANDARD.decode(body).unwrap()).unwrap()).unwrap();
        }
        stream.write_all(b"250 ok\r\n")?;
    }
    Ok(())
}
