namespace Armadillo.Testing.MigrationFolders;

/// <summary>The tool whose rules say which files of a folder run, in which order, and how.</summary>
public enum MigrationTool
{
    /// <summary>No tool: files in the order of the numbers in their names.</summary>
    Numbered,

    /// <summary>Flyway: <c>V1__name.sql</c>, with baselines, repeatable migrations and callbacks.</summary>
    Flyway,

    /// <summary>Prisma Migrate: <c>NAME/migration.sql</c>.</summary>
    Prisma,

    /// <summary>Diesel: <c>VERSION_name/up.sql</c>.</summary>
    Diesel,

    /// <summary>dbmate: files with <c>-- migrate:up</c>.</summary>
    Dbmate,

    /// <summary>The Supabase CLI: <c>TIMESTAMP_name.sql</c>, in text order.</summary>
    Supabase,

    /// <summary>golang-migrate: <c>1_name.up.sql</c>.</summary>
    GolangMigrate,

    /// <summary>goose: files with <c>-- +goose Up</c>.</summary>
    Goose,

    /// <summary>DbUp: the SQL files of the folder, in text order.</summary>
    DbUp,

    /// <summary>DbUp with embedded scripts or <c>IncludeSubDirectories</c>: the SQL files at any depth, in text order.</summary>
    DbUpWithSubfolders,

    /// <summary>sqlx: <c>1_name.sql</c> and <c>1_name.up.sql</c>, in numeric order.</summary>
    Sqlx,

    /// <summary>tern: files with <c>---- create above / drop below ----</c>.</summary>
    Tern,

    /// <summary>MyBatis Migrations: files with <c>-- //@UNDO</c>.</summary>
    MyBatis,

    /// <summary>sql-migrate: files with <c>-- +migrate Up</c>.</summary>
    SqlMigrate,

    /// <summary>node-pg-migrate: SQL files with <c>-- Up Migration</c>.</summary>
    NodePgMigrate,

    /// <summary>Postgrator: <c>001.do.name.sql</c>.</summary>
    Postgrator,

    /// <summary>Liquibase: files with <c>--liquibase formatted sql</c>, in the order of their names.</summary>
    Liquibase,

    /// <summary>The entry point of the official database images, which runs <c>docker-entrypoint-initdb.d</c>.</summary>
    ImageEntryPoint,
}
