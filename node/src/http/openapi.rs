//! The OpenAPI 3.1 document, made from the tables of operations and routes.

mod files;

use std::collections::BTreeMap;

use actix_web::http::Method;
use madang_protocol::accounts::{Connect, RenewToken};
use madang_protocol::error::Problem;
use madang_protocol::files::UploadedFile;
use madang_protocol::operation::{Access, Schemas};
use madang_protocol::{Operation, Push};
use utoipa::ToSchema;
use utoipa::openapi::path::{
    HttpMethod, OperationBuilder, ParameterBuilder, ParameterIn, PathItem, PathsBuilder,
};
use utoipa::openapi::request_body::RequestBodyBuilder;
use utoipa::openapi::schema::{AdditionalProperties, Object};
use utoipa::openapi::security::{Http, HttpAuthScheme, SecurityRequirement, SecurityScheme};
use utoipa::openapi::tag::TagBuilder;
use utoipa::openapi::{
    ComponentsBuilder, Content, InfoBuilder, ObjectBuilder, OpenApi, OpenApiBuilder, Ref, RefOr, Required,
    Response, ResponseBuilder, Schema, Server,
};

use super::route::{ROUTES, Route};

/// The name of the bearer token in the document.
const TOKEN: &str = "token";

/// The document.
pub fn document() -> OpenApi {
    let mut paths = PathsBuilder::new();
    let mut chapters: Vec<&str> = Vec::new();
    for route in ROUTES {
        if chapters.last() != Some(&route.operation.chapter()) {
            chapters.push(route.operation.chapter());
        }
        let item = PathItem::new(method(&route.method), operation(route));
        paths = paths.path(route.path, item);
    }
    for (path, item) in files::paths() {
        paths = paths.path(path, item);
    }
    let unique: BTreeMap<String, RefOr<Schema>> = schemas().into_iter().collect();
    let token = SecurityScheme::Http(Http::new(HttpAuthScheme::Bearer));
    let components = unique
        .into_iter()
        .fold(ComponentsBuilder::new(), |components, (name, schema)| components.schema(name, schema))
        .security_scheme(TOKEN, token)
        .build();
    let info = InfoBuilder::new()
        .title("madang")
        .version(env!("CARGO_PKG_VERSION"))
        .description(Some(
            "The client API over HTTP. The same operations exist over WebSocket at `/v1/ws` \
             (`madang.v1+json`), which begins with `Connect` and also brings each `Push`. Log in, put the \
             token into *Authorize*, and try it out.",
        ))
        .build();
    let tags = chapters.into_iter().map(|chapter| TagBuilder::new().name(chapter).build());
    OpenApiBuilder::new()
        .info(info)
        // The node that serves the document.
        .servers(Some([Server::new("/")]))
        .paths(paths.build())
        .components(Some(components))
        .tags(Some(tags))
        .build()
}

/// All schemas that have a name, some of them several times.
pub(crate) fn schemas() -> Schemas {
    let mut schemas = Schemas::new();
    for operation in Operation::ALL {
        operation.collect_schemas(&mut schemas);
        schemas.push(operation.response_schema());
    }
    add::<Problem>(&mut schemas);
    add::<UploadedFile>(&mut schemas);
    // These exist over WebSocket only.
    add::<Connect>(&mut schemas);
    add::<RenewToken>(&mut schemas);
    add::<Push>(&mut schemas);
    schemas
}

fn add<T: ToSchema>(schemas: &mut Schemas) {
    schemas.push((T::name().into_owned(), T::schema()));
    T::schemas(schemas);
}

fn failure() -> Response {
    ResponseBuilder::new()
        .description("an error of the table in the protocol")
        .content("application/problem+json", Content::new(Some(Ref::from_schema_name(Problem::name()))))
        .build()
}

fn method(method: &Method) -> HttpMethod {
    match *method {
        Method::POST => HttpMethod::Post,
        Method::PATCH => HttpMethod::Patch,
        Method::DELETE => HttpMethod::Delete,
        _ => HttpMethod::Get,
    }
}

fn operation(route: &Route) -> utoipa::openapi::path::Operation {
    let operation = route.operation;
    let (answer, _) = operation.response_schema();
    let success = |description: &str| {
        let content = Content::new(Some(Ref::from_schema_name(answer.clone())));
        ResponseBuilder::new().description(description).content("application/json", content).build()
    };
    let mut builder = OperationBuilder::new()
        .operation_id(Some(operation.name()))
        .summary(Some(operation.doc().trim()))
        .tag(operation.chapter())
        .response(route.status.to_string(), success("done"))
        .response("default", failure());
    if operation.access() == Access::Ordered {
        builder = builder.response("200", success("done before: the answer of the first time"));
    }
    // None at all is said, too: else a reader cannot tell it from forgotten.
    let token = SecurityRequirement::new(TOKEN, Vec::<String>::new());
    builder = builder.securities(Some((operation.access() != Access::Public).then_some(token)));
    let RefOr::T(Schema::Object(fields)) = operation.request_schema() else { return builder.build() };
    add_fields(builder, route, fields).build()
}

/// Spreads the fields of the request over path, query and body.
fn add_fields(mut builder: OperationBuilder, route: &Route, fields: Object) -> OperationBuilder {
    let by_query = matches!(route.method, Method::GET | Method::DELETE);
    let mut body = ObjectBuilder::new().additional_properties(Some(AdditionalProperties::FreeForm(false)));
    let mut in_body = 0_usize;
    for (name, schema) in fields.properties {
        let required = fields.required.contains(&name);
        let in_path = route.path.contains(&format!("{{{name}}}"));
        if in_path || by_query {
            let place = if in_path { ParameterIn::Path } else { ParameterIn::Query };
            let parameter = ParameterBuilder::new()
                .name(name)
                .parameter_in(place)
                .required(if in_path || required { Required::True } else { Required::False })
                .schema(Some(schema));
            builder = builder.parameter(parameter);
        } else {
            in_body += 1;
            body = body.property(name.clone(), schema);
            if required {
                body = body.required(name);
            }
        }
    }
    if in_body == 0 {
        return builder;
    }
    let content = Content::new(Some(Schema::Object(body.build())));
    let body =
        RequestBodyBuilder::new().content("application/json", content).required(Some(Required::True)).build();
    builder.request_body(Some(body))
}
